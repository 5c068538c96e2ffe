// Runs the commands of the folder `interaction` on a group of our cores. The two implementations send different
// messages, so their states are compared only when nodes have settled, and when the scenario asks for a state.

import assert from 'node:assert/strict'
import { NO_BYTES } from '#database/raft/core/model/entry'
import { hasVote } from '#database/raft/core/model/membership'
import type { MessageType } from '#database/raft/core/model/message'
import { NO_NODE } from '#database/raft/core/model/node-id'
import { TestMember } from '../core/support/test-member'
import { asJointChange, parseMemberChanges, type CompareFact, type RemovedFeature } from './facts'
import { compareDisk, compareMatches, compareRoles, Recording } from './recording'
import { allowOptions, choiceOf, countFrom, type ScenarioCase } from './scenario-file'
import { ScenarioNetwork, type ScenarioNode } from './scenario-network'

/** The scenarios assume this shortest election timeout. Our members always draw the longest one. */
const ELECTION_TICKS = 3
const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'fatal', 'none']

const MESSAGE_TYPES: Record<string, MessageType> = {
  MsgApp: 'AppendEntries',
  MsgAppResp: 'AppendEntriesReply',
  MsgSnap: 'InstallSnapshot',
  MsgHeartbeat: 'Heartbeat',
  MsgHeartbeatResp: 'HeartbeatReply',
  MsgVote: 'RequestVote',
  MsgVoteResp: 'RequestVoteReply',
  MsgPreVote: 'PreVote',
  MsgPreVoteResp: 'PreVoteReply',
  MsgTimeoutNow: 'TimeoutNow',
}

/** The options of each command that has any. */
const OPTIONS: Record<string, readonly string[]> = {
  'add-nodes': [
    ...['voters', 'learners', 'index', 'content', 'inflight', 'prevote', 'checkquorum', 'read-only'],
    ...['async-storage-writes', 'max-committed-size-per-ready'],
    ...['disable-conf-change-validation', 'step-down-on-removal'],
  ],
  'deliver-msgs': ['drop', 'type'],
  'propose-conf-change': ['v1', 'transition'],
  'set-randomized-election-timeout': ['timeout'],
  stabilize: ['log-level'],
  'transfer-leadership': ['from', 'to'],
}

/** One scenario with a group of nodes. */
export class GroupScenario {
  readonly #network = new ScenarioNetwork()
  readonly #recording = new Recording()
  readonly #compare: CompareFact
  #logLevel = 'debug'

  constructor(compare: CompareFact) {
    this.#compare = compare
  }

  readonly #commands: Record<string, (step: ScenarioCase) => void> = {
    _breakpoint: () => undefined,
    'log-level': ({ words }) => void (this.#logLevel = logLevelFrom(words[0])),
    'add-nodes': (step) => this.#addNodes(step),
    campaign: (step) => campaign(this.#first(step).member),
    'tick-election': (step) => tick(this.#first(step), ELECTION_TICKS),
    'tick-heartbeat': (step) => tick(this.#first(step), 1),
    'set-randomized-election-timeout': (step) => this.#setTimeout(step),
    'send-snapshot': (step) => this.#sendSnapshot(step),
    compact: (step) => this.#compact(step),
    'deliver-msgs': (step) => this.#deliver(step),
    'process-ready': (step) => this.#named(step).forEach((node) => this.#network.work(node)),
    'process-append-thread': (step) => this.#named(step).forEach((node) => this.#network.save(node)),
    'process-apply-thread': (step) => this.#named(step).forEach(({ member }) => member.finishApply()),
    stabilize: (step) => this.#network.settle(this.#named(step)),
    'raft-state': (step) =>
      compareRoles(
        this.#network.nodes.map(({ member }) => member),
        this.#shown(step),
        this.#compare,
      ),
    'raft-log': (step) => compareDisk(this.#first(step).member, this.#shown(step), this.#compare),
    status: (step) => compareMatches(this.#first(step).member, this.#shown(step), this.#compare),
  }

  /** These commands return the feature that they need, if our core lacks it. */
  readonly #requests: Record<string, (step: ScenarioCase) => RemovedFeature | undefined> = {
    propose: (step) => this.#propose(step),
    'propose-conf-change': (step) => this.#proposeChange(step),
    'transfer-leadership': (step) => this.#transfer(step),
    'forget-leader': () => 'forget-leader',
    'report-unreachable': () => 'report-unreachable',
  }

  /** Fails unless the reader knows the command and its options. */
  check(step: ScenarioCase): void {
    assert(
      Object.hasOwn({ ...this.#commands, ...this.#requests }, step.command),
      `The command "${step.command}" is unknown.`,
    )
    allowOptions(step, OPTIONS[step.command] ?? [])
  }

  /** Runs a checked command, and compares the facts it yields. Returns a feature that it needs and our core lacks. */
  run(step: ScenarioCase): RemovedFeature | undefined {
    if (this.#lacksResentEntries(step)) return 'entries that are sent again without a probe'
    this.#commands[step.command]?.(step)
    const feature = this.#requests[step.command]?.(step)
    if (feature !== undefined) return feature
    if (this.#network.nodes.some(stepsDownUnlikeEtcd)) return 'a leader that stays after its removal'
    // Above `info`, the output omits membership changes, or is empty.
    const level = logLevelFrom(step.options.get('log-level')?.[0] ?? this.#logLevel)
    if (level === 'debug' || level === 'info') this.#recording.read(step)
    else if (step.command !== 'log-level') this.#recording.forget()
    if (step.command === 'stabilize') {
      for (const { member } of this.#named(step)) this.#recording.compareWith(member, this.#compare)
    }
    return undefined
  }

  /** Whether etcd delivers lost entries where our leader first sends a probe, whose reply would wait for the scenario's disk. */
  #lacksResentEntries({ command, words, output }: ScenarioCase): boolean {
    if (command !== 'deliver-msgs' || !output.some((line) => / MsgApp .*Entries:/.test(line))) return false
    const toSlowDisk = this.#network.inFlight.filter(
      ({ to }) => words.includes(String(to)) && this.#network.at(to).isAsynchronous,
    )
    const appends = toSlowDisk.filter((message) => message.type === 'AppendEntries')
    return appends.length > 0 && appends.every(({ entries }) => entries.length === 0)
  }

  #first({ words }: ScenarioCase): ScenarioNode {
    return this.#network.at(countFrom(words[0]))
  }

  /** Returns the nodes that a command names, or all. */
  #named({ words }: ScenarioCase): readonly ScenarioNode[] {
    return words.length === 0 ? this.#network.nodes : words.map((id) => this.#network.at(countFrom(id)))
  }

  #shown({ output }: ScenarioCase): readonly string[] {
    return this.#logLevel === 'none' ? [] : output
  }

  #addNodes(step: ScenarioCase): void {
    const { words, options } = step
    const isOn = (name: string) => choiceOf(step, name, ['false', 'true']) === 'true'
    const numberOr = (name: string, usual: number) => (options.has(name) ? countFrom(options.get(name)?.[0]) : usual)
    const idsOf = (name: string) => (options.get(name) ?? []).map(countFrom).sort((one, other) => one - other)
    // No command reads, so the read mode has no effect.
    choiceOf(step, 'read-only', ['safe', 'lease-based'])
    const index = numberOr('index', 0)
    const membership = { voters: idsOf('voters'), oldVoters: [], learners: idsOf('learners') }
    const { nodes } = this.#network
    for (let left = countFrom(words[0]); left > 0; left--) {
      const member = new TestMember(nodes.length + 1, {
        snapshot: { index, term: index > 0 ? 1 : 0, membership, data: NO_BYTES },
        hardState: { term: 0, commit: index },
        electionTicks: ELECTION_TICKS,
        randomBelow: (limit) => limit - 1,
        preVote: isOn('prevote'),
        checkQuorum: isOn('checkquorum'),
        maxInflightMessages: numberOr('inflight', Infinity),
        maxApplyingBytes: numberOr('max-committed-size-per-ready', Infinity),
      })
      nodes.push({
        member,
        isAsynchronous: isOn('async-storage-writes'),
        staysAfterRemoval: !isOn('step-down-on-removal'),
        skipsValidation: isOn('disable-conf-change-validation'),
      })
    }
  }

  #setTimeout(step: ScenarioCase): void {
    const node = this.#first(step)
    const ticks = countFrom(step.options.get('timeout')?.[0])
    assert(ticks < 2 * ELECTION_TICKS, `An election timeout cannot have ${ticks} ticks.`)
    node.timeout = { ticks, term: node.member.core.term }
  }

  #propose(step: ScenarioCase): RemovedFeature | undefined {
    const { member, isAsynchronous } = this.#first(step)
    if (followsLeader(member)) return 'forwarded requests'
    this.#compareProposal(step, member.propose(step.words[1] ?? ''))
    // Each proposal gets its own message, or the scenarios would never reach their limit for messages in flight.
    if (!isAsynchronous) member.collectWork()
    return undefined
  }

  #proposeChange(step: ScenarioCase): RemovedFeature | undefined {
    const { member, skipsValidation } = this.#first(step)
    const transition = choiceOf(step, 'transition', ['auto', 'implicit', 'explicit'])
    if (skipsValidation) return 'disabled validation of changes'
    // An empty change asks to end joint consensus.
    if (transition === 'explicit' || step.input === '') return 'explicit joint transitions'
    if (followsLeader(member)) return 'forwarded requests'
    const changes = parseMemberChanges(step.input)
    if (typeof changes === 'string') return changes
    const members = transition === 'implicit' ? asJointChange(changes) : changes
    const result = member.core.proposeMembershipChange({ members, context: NO_BYTES })
    this.#compareProposal(step, result)
    // etcd fills the place of a refused change with an empty entry. Without it, all later indexes would differ.
    if (result === 'MEMBERSHIP_CHANGE_REFUSED') member.propose('')
    return undefined
  }

  #compareProposal({ output }: ScenarioCase, result: object | string): void {
    const recorded = output.some((line) => /dropped$|ignoring conf/.test(line)) ? 'refused' : 'accepted'
    // A quiet recording does not show whether a change was refused. The log will show it later.
    if (result === 'MEMBERSHIP_CHANGE_REFUSED' && LOG_LEVELS.indexOf(this.#logLevel) > 1) return
    this.#compare('the proposal', recorded, typeof result === 'string' ? 'refused' : 'accepted')
  }

  #transfer({ options }: ScenarioCase): RemovedFeature | undefined {
    const { member } = this.#network.at(countFrom(options.get('from')?.[0]))
    if (followsLeader(member)) return 'forwarded requests'
    member.core.transferLeadership(countFrom(options.get('to')?.[0]))
    return undefined
  }

  /** Puts a snapshot on the network that the sender's core has not asked for. */
  #sendSnapshot(step: ScenarioCase): void {
    const { id: from, core, state: snapshot } = this.#first(step).member
    const to = countFrom(step.words[1])
    this.#network.inFlight.push({ type: 'InstallSnapshot', from, to, term: core.term, snapshot })
  }

  #compact(step: ScenarioCase): void {
    const { member } = this.#first(step)
    const last = countFrom(step.words[1])
    assert(last <= member.core.lastApplied, `Node ${member.id} has not applied entry ${last}.`)
    member.disk.discardUpTo(last)
    this.#recording.compacted(member.id, last)
    compareDisk(member, this.#shown(step), this.#compare)
  }

  #deliver(step: ScenarioCase): void {
    const type = MESSAGE_TYPES[choiceOf(step, 'type', ['any', ...Object.keys(MESSAGE_TYPES)])]
    for (const id of step.words) this.#network.transmit(countFrom(id), 'deliver', type)
    for (const id of step.options.get('drop') ?? []) this.#network.transmit(countFrom(id), 'drop', type)
  }
}

function logLevelFrom(text = ''): string {
  assert(LOG_LEVELS.includes(text.toLowerCase()), `The log level "${text}" is unknown.`)
  return text.toLowerCase()
}

/** etcd campaigns on request at any time. Our member keeps its promise to the leader, so we let it expire first. */
function campaign({ id, core }: TestMember): void {
  if (!core.isLeader && hasVote(core.membership, id)) core.skipTicks(ELECTION_TICKS, () => Infinity)
  core.campaign()
}

function tick({ member, timeout }: ScenarioNode, count: number): void {
  for (let done = 0; done < count; done++) {
    const { term, waitedTicks } = member.tick().core.status()
    if (term === timeout?.term && waitedTicks >= timeout.ticks) campaign(member)
  }
}

/** Whether etcd would forward a request from this node to its leader. */
function followsLeader({ core }: TestMember): boolean {
  return !core.isLeader && core.leader !== NO_NODE
}

/** Whether our leader has stepped down after its removal, while etcd's stays with these options. */
function stepsDownUnlikeEtcd({ member: { id, core, events }, staysAfterRemoval }: ScenarioNode): boolean {
  const hasLeft = events.some((event) => event.kind === 'stepped-down' && event.reason === 'removed')
  return staysAfterRemoval && hasLeft && !hasVote(core.membership, id)
}
