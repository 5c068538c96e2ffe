import { extname } from 'node:path'
import { executableName } from '../../../base/strings/platform'
import { execLine, quoted } from '../../../base/strings/shell-words'
import { raftCompilers } from '../../../tools/own-raft/process/raft-languages'
import type { Command } from '../command'
import { exitStatus } from '../command'
import { refused } from '../options'
import { createExample, programCommand } from '../user-code/own-code'
import { addEtcdAdapter, addMitAdapter } from './raft-adapters'
import { firstCourseFile } from './raft-course'

const endings = ['.mjs', '.py', '.go', '.rs']
const adapters = [
  { name: 'mit', help: 'instead of FILE, an adapter beside your solution of MIT 6.5840 (6.824)', add: addMitAdapter },
  { name: 'etcd', help: "instead of FILE, an adapter for etcd's Raft library", add: addEtcdAdapter },
]

export const newRaftCommand: Command = {
  details: `FILE ends with ${endings.join(', ')}. An existing file is never changed.`,
  options: [
    { name: 'course', help: 'write the file of the course "Build your own Raft" instead; it ends with .mjs' },
    { name: 'snapshots', help: 'write a Raft that also has snapshots; it ends with .mjs' },
    ...adapters.map(({ name, help }) => ({ name, placeholder: 'DIR', help })),
  ],
  async run(options, world) {
    const chosen = adapters.filter(({ name }) => options.text(name) !== undefined)
    const [first, second] = [
      ...['course', 'snapshots'].filter((name) => options.flag(name)),
      ...chosen.map(({ name }) => name),
    ]
    if (first !== undefined && second !== undefined) throw refused(`--${first} and --${second} exclude each other`)
    const [adapter] = chosen
    if (adapter !== undefined) {
      options.expectWords()
      await world.output.write(`${(await adapter.add(world, options.text(adapter.name) ?? '')).join('\n')}\n`)
      return exitStatus.ok
    }
    const [file = ''] = options.expectWords('FILE')
    const ending = extname(file)
    if (options.flag('course')) {
      if (ending !== '.mjs') throw refused(`"${file}" must end with .mjs, because the course is in JavaScript`)
      const raftFile = await createExample(world, file, await firstCourseFile(world))
      const command = programCommand(world, `raft test ${quoted(raftFile)} --watch`)
      await world.output.write(`Open ${file} in your editor. This shows the task, and tests each change:\n${command}\n`)
      return exitStatus.ok
    }
    if (!endings.includes(ending)) throw refused(`"${file}" must end with ${endings.join(', ')}`)
    const hasSnapshots = options.flag('snapshots')
    if (hasSnapshots && ending !== '.mjs')
      throw refused(`"${file}" must end with .mjs, because the template with snapshots is only in JavaScript`)
    const template = hasSnapshots ? 'my-raft-snapshots.mjs' : `my-raft${ending}`
    const raftFile = await createExample(world, file, await world.readExampleRaft(template))
    const executable = executableName(raftFile.slice(0, -ending.length))
    const build = raftCompilers[ending]?.(raftFile, executable).map(quoted).join(' ')
    const byHand = programCommand(world, `raft test --exec ${quoted(execLine([executable]))}`)
    await world.output.write(
      [
        `${file} is a complete Raft. Change it, and test it whenever you save it:`,
        programCommand(world, `raft test ${quoted(raftFile)} --watch`),
        ...(build === undefined ? [] : ['That builds it each time. To build and test it yourself:', build, byHand]),
        '',
      ].join('\n'),
    )
    return exitStatus.ok
  },
}
