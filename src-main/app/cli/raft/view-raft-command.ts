import { resolve } from 'node:path'
import type { CheckedRaftLog } from '../../../tools/own-raft/log/read-raft-log'
import { readRaftLog } from '../../../tools/own-raft/log/read-raft-log'
import { splitRaftLog } from '../../../tools/own-raft/log/split-raft-log'
import type { RaftMoment, RaftRecording } from '../../../tools/own-raft/story/raft-recording'
import { counted } from '../../../base/strings/counted'
import { fileKind, textOfFile } from '../../session/common/file-kind'
import { english } from '../../../words/app/text'
import { quoted } from '../../../base/strings/shell-words'
import type { Command } from '../command'
import { exitStatus, jsonLine } from '../command'
import { refused } from '../options'
import { ownCodeCommand, programCommand } from '../user-code/own-code'
import { raftRecordingJson, raftRecordingText, raftVerdictTitle } from './recording-text'

/**
 * How many of the steps before the broken rule are shown: first of those that change a role, term or vote, then of any
 * others.
 */
const MOST_OF_ELECTIONS = 10
const MOST_OTHERS = 5

const command: Command = {
  details:
    'FILE has a line of JSON for each event, such as {"ms":1210,"node":"S1","event":"show","role":"leader","term":3}. Other ' +
    'lines are skipped. The events are send, receive, start, stop, show, request, reply and refuse. ' +
    'In the output of "go test -v", each test is a separate run.',
  options: [
    { name: 'run', placeholder: 'N|NAME', help: 'check only this run, if the log has several' },
    { name: 'open', help: 'also play the log in the Lab' },
    { name: 'headless', help: 'with --open, always use a browser' },
    { name: 'json', help: 'print JSON instead of text' },
  ],
  async run(options, world) {
    const [file = ''] = options.expectWords('FILE')
    if (options.flag('headless') && !options.flag('open')) throw refused('--headless needs --open')
    options.refuseTogether('open', ['json', 'run'])
    const content = await world.readFile(file)
    if (fileKind(content) === 'raftRun') {
      const replay = programCommand(world, `raft replay ${quoted(file)} --raft ./my-raft.mjs`)
      throw refused(`${file} is a saved run, which needs your code`, `Repeat it with: ${replay}`)
    }
    const runs = splitRaftLog(textOfFile(content)).map((run, place) => ({ ...run, number: place + 1 }))
    const wanted = options.text('run')
    const chosen = runs.filter(({ name, number }) => wanted === undefined || [name, String(number)].includes(wanted))
    if (chosen.length === 0) {
      throw refused(`${file} has no run ${String(wanted)}`, `Choose one of: ${runs.map(labelOf).join(', ')}`)
    }
    const broken: typeof runs = []
    for (const run of chosen) {
      const log = readRaftLog(run.text, run)
      if (log.recording.violation !== undefined) broken.push(run)
      const json = { run: run.number, name: run.name, ...jsonOf(log) }
      const text = runs.length === 1 ? textOf(log, 'log') : `Run ${labelOf(run)}\n${textOf(log, 'run')}\n`
      await world.output.write(options.flag('json') ? jsonLine(json) : text)
    }
    const names = broken.length === 0 ? '' : `: ${broken.map(labelOf).join(', ')}`
    const total =
      runs.length === 1
        ? ''
        : `Checked ${String(chosen.length)} of ${counted(runs.length, 'run')}. ${String(broken.length)} failed${names}.\n`
    const next = options.flag('open')
      ? ''
      : `\nPlay it in the Lab:\n${programCommand(world, `raft view ${quoted(file)} --open`)}\n`
    if (!options.flag('json')) await world.output.write(total + next)
    if (options.flag('open')) {
      const status = await world.startProgram([...(options.flag('headless') ? ['--headless'] : []), resolve(file)])
      if (status !== exitStatus.ok) return status === exitStatus.failed ? exitStatus.usage : status
    }
    return broken.length === 0 ? exitStatus.ok : exitStatus.failed
  },
}

export const viewRaftCommand: Command = {
  ...ownCodeCommand('Raft', command),
  exitStatusHelp: '0 no rule is broken, 1 a rule is broken, 2 wrong usage or a bad line, 130 interrupted.',
}

const labelOf = ({ number, name }: { readonly number: number; readonly name: string }): string =>
  name === '' ? String(number) : `${String(number)} (${name})`

function textOf({ recording, events, otherLines, notes, doubts }: CheckedRaftLog, whole: 'log' | 'run'): string {
  const { violation, names, moments } = recording
  const skipped = otherLines === 0 ? '' : `, and skipped ${counted(otherLines, 'other line')}`
  const read = [
    `Read ${counted(events, 'event')} of ${names.join(', ')}${skipped}.`,
    ...[...doubts, ...notes].map(english),
  ].join('\n')
  if (violation === undefined) return `passed  No rule is broken in this ${whole}.\n${read}\n`
  const shown = leadingSteps(recording)
  const timed = shown.moments.map((moment) => ({ ...moment, line: `${String(moment.ms)} ms, ${moment.line}` }))
  const where = `in step ${String(violation.at)} of ${String(moments.length - 1)}`
  return `FAILED  ${raftVerdictTitle(recording)}, ${where}. These steps led to it:\n\n${raftRecordingText({ ...shown, moments: timed })}\n${read}\n`
}

function jsonOf({ recording, events, otherLines, notes, doubts }: CheckedRaftLog) {
  const shown = leadingSteps(recording)
  const { violation, steps } = raftRecordingJson(shown)
  return {
    nodes: recording.names,
    events,
    otherLines,
    notes: [...doubts, ...notes].map(english),
    violation,
    steps: steps.map(({ number, line, text }) => ({ number, ms: recording.moments[number]?.ms, line, text })),
  }
}

/** Keeps only position 0, and the few steps that explain the broken rule. Most of a log is heartbeats. */
function leadingSteps(recording: RaftRecording): RaftRecording {
  const { moments, requests, violation } = recording
  if (violation === undefined) return { ...recording, moments: [] }
  const before = [...moments.keys()].slice(1, violation.at)
  const ofRequests = requests
    .filter(({ command: { id } }) => id === violation.wrongRequest || id === violation.missedRequest)
    .flatMap(({ askedAt, answer }) => [askedAt, answer?.at ?? askedAt])
  const kept = new Set([
    ...before.filter((at) => changesElection(moments[at - 1], moments[at])).slice(-MOST_OF_ELECTIONS),
    ...(ofRequests.length > 0 ? ofRequests : before.filter((at) => moments[at]?.isQuiet === false).slice(-MOST_OTHERS)),
    0,
    violation.at,
  ])
  const shown = moments.filter((_, at) => kept.has(at))
  return { ...recording, moments: shown, violation: { ...violation, at: shown.length - 1 } }
}

const changesElection = (before: RaftMoment | undefined, after: RaftMoment | undefined): boolean =>
  after?.nodes.some(({ isRunning, show }, place) => {
    const old = before?.nodes[place]
    return (
      isRunning !== old?.isRunning ||
      (['role', 'term', 'votedFor'] as const).some((field) => show[field] !== old.show[field])
    )
  }) === true
