import { useI18n } from 'vue-i18n'
import { nodeOfMember } from '#database/model/member-id'
import { ownNodeNames } from '#database/model/node-names'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { namingNodes, translateText } from '#renderer/services/messages/translate-text'
import { riskOf, verdictNameOf } from '#tools/lab/common/lab-verdicts'
import type { LabBranch, LabViolation } from '#tools/lab/lab-view'
import { formatCall, formatSite, isArgumentList } from '#tools/simulation/common/application-calls'
import { describeApplyResult } from '#tools/simulation/common/rules'
import { splitWords } from '#tools/simulation/common/statements'
import type { NotableEvent } from './region-timeline'

const namedActions = [
  ...(['put', 'get', 'delete', 'insert', 'scan', 'table', 'drop', 'kill', 'start', 'stop', 'pause', 'resume'] as const),
  ...([
    'power-loss',
    'lose-disk',
    'damage-log',
    'back-up',
    'restore',
    'other-cluster',
    'final-accident',
    'disconnect',
    'reconnect',
    'split',
    'merge',
    'move',
    'transfer',
    'clock',
    'finish',
    'delay',
    'snapshot',
    'slow-apply',
    'slow-apply 0',
    'slow-reads',
    'slow-reads 0',
    'append',
    'transactional-table',
    'read',
    'add-store',
    'remove-store',
    'network',
    'reseed',
    'schedulers',
    'keep-faults',
    'eager-client',
    'pause-client',
    'suspend-client',
    'cancel-changes',
    'delete-range',
    'batch',
    'read-all',
    'vector-table',
    'put-vector',
    'delete-vector',
    'search',
    'get-many',
    'suspend',
    'disk slow',
    'disk fail',
    'disk hang',
    'disk sound',
    'get as of',
    'pause after',
    'power-loss in',
    'disconnect to',
  ] as const),
] as const

const applicationActions = [
  'connect',
  'fail',
  'kill',
  'power-loss',
  'lose-answer',
  'delay-request',
  'delay-answer',
] as const

/** Returns the key in a path, such as `ada` for `people/ada`. */
const keyOfPath = (path = '') => path.slice(path.indexOf('/') + 1)

/** Whether a branch repeats the calls of a user's test. Only that test could say that it passes. */
export const isTestRun = ({ actions }: Pick<LabBranch, 'actions'>): boolean =>
  actions[0]?.text.startsWith('connect ') === true

function tokenize(text: string): readonly string[] {
  try {
    return splitWords(text)
  } catch {
    // A branch name can be any text, including an action truncated inside quotation marks.
    return text.split(' ')
  }
}

/** Provides functions that describe the actions, events and violations of a simulated run. */
export function useLabMessages() {
  const { t } = useI18n()
  const { nameOf, eventText } = useLiveMessages(ownNodeNames)

  /** Removes a leading node (`store-1` or `leader of people/ada`) from `tokens`, and returns its label. */
  function takeNode(tokens: string[]): string {
    const [name = ''] = tokens.splice(0, tokens[0] === 'leader' ? 3 : 1)
    return name === 'leader' ? t('lab.theLeader') : name.replace('store-', 'S').replace('coordinator-', 'C')
  }

  /** Parses an action such as `kill store-1` into its form and the names that its label needs. */
  function parseAction(text: string): { readonly form: string; readonly target: string; readonly peer?: string } {
    const [verb = '', ...tokens] = tokenize(text)
    if (/table$|^(drop|read-all|search)$/.test(verb)) return { form: verb, target: tokens[0] ?? '' }
    // As in `read lists/1 and lists/2`.
    if (verb === 'read') return { form: verb, target: `${keyOfPath(tokens[0])}, ${keyOfPath(tokens[2])}` }
    // As in `append 5 to lists/1 and lists/2`.
    if (verb === 'append') return { form: verb, target: `${keyOfPath(tokens[2])}, ${keyOfPath(tokens[4])}` }
    // As in `batch put people/ada 1 and people/bob 2`.
    if (verb === 'batch') return { form: verb, target: keyOfPath(tokens[1]) }
    if (tokens[0]?.includes('/') === true) {
      return { form: verb === 'get' && tokens.length > 1 ? 'get as of' : verb, target: keyOfPath(tokens[0]) }
    }
    const target = takeNode(tokens)
    const [qualifier = '', ...rest] = tokens
    if (verb === 'disconnect' && qualifier === 'from') return { form: verb, target: `${target}–${takeNode(rest)}` }
    if (verb === 'disconnect' && qualifier === 'to') return { form: 'disconnect to', target, peer: takeNode(rest) }
    // As in `disk store-1 slow 50`.
    return { form: namedActions.find((namedAction) => namedAction === `${verb} ${qualifier}`) ?? verb, target }
  }

  /** Returns the label of a call of a user's code, or of a fault that hits its message. */
  function applicationLabel(text: string): string | undefined {
    const [verb, ...tokens] = tokenize(text)
    const [site = '', target = '', method = '', args = ''] = tokens
    if (verb === 'call' && isArgumentList(args))
      return t('application.label.call', { call: formatCall({ target, method, args }), site: formatSite(site) })
    const name = applicationActions.find((each) => each === verb)
    const isCrash = name === 'kill' || name === 'power-loss'
    if (name === undefined || (isCrash && tokens.at(-1) !== 'answering')) return undefined
    return t(`application.label.${name}`, { node: takeNode(tokens) })
  }

  /** Returns an action's short label for the time bar, where there is little room. */
  function actionLabel(text: string): string {
    const [, omittedAction] = /^without (.+)$/s.exec(text) ?? []
    if (omittedAction !== undefined) return t('lab.without', { action: actionLabel(omittedAction) })
    const [, verb, firstId, count] = /^(put|delete)-vector \S+\/(\d+)(?: at \d+)? (\d+)$/.exec(text) ?? []
    if (Number(count) > 1) {
      return t(`requestBars.ask.${verb}-vectors`, { key: `${firstId}–${Number(firstId) + Number(count) - 1}` })
    }
    const label = applicationLabel(text)
    if (label !== undefined) return label
    const { form, ...textParameters } = parseAction(text)
    const [, fate] = /^message .* (lost|twice|late)$/.exec(text) ?? []
    if (fate !== undefined) return t(`lab.messageFate.${fate}`, textParameters)
    const name = namedActions.find((namedAction) => namedAction === form)
    return name === undefined ? text : t(`lab.action.${name}`, textParameters)
  }

  /** Returns a branch's label. `name` is `main` or its first action, such as `kill store-1 (2)`. */
  function branchLabel(name: string): string {
    if (name === 'main') return t('lab.main')
    const [, action = name, number] = /^(.+) \((\d+)\)$/s.exec(name) ?? []
    return number === undefined ? requestText(name) : t('lab.numbered', { name: requestText(action), number })
  }

  /** Describes a request such as `put people/ada 1 if ""`, including its value and condition if present. */
  function requestText(text: string): string {
    const [verb, path, value, , condition] = tokenize(text)
    // As in `search colours for 5 odd near 10`.
    if (verb === 'search') {
      const id = condition === 'odd' ? 'labRequests.searchOddNear' : 'labRequests.searchNear'
      return t(id, { table: path, point: tokenize(text).at(-1) })
    }
    if (verb !== 'put' || value === undefined) return actionLabel(text)
    const write = t('lab.writeValue', { value: value || '""', key: keyOfPath(path) })
    if (condition === undefined) return write
    return condition === '' ? t('lab.ifMissing', { write }) : t('lab.ifValue', { write, value: condition })
  }

  function describeLabEvent(
    { kind, replica, message, text, answer, storeId = 0 }: NotableEvent,
    violation: LabViolation | undefined,
  ): string | undefined {
    if (kind === 'violation') return violation && t(`lab.broken.${verdictNameOf(violation)}`)
    if (kind === 'restarted' || kind === 'ended') return t(`lab.${kind}`, { node: nameOf(storeId) })
    if (kind === 'action') return t('lab.youDid', { action: actionLabel(text ?? '') })
    if (answer?.summary !== undefined) {
      return t('labRequests.answered', { request: requestText(text ?? ''), summary: translateText(t, answer.summary) })
    }
    if (answer !== undefined) {
      const names = { node: nameOf(answer.storeId ?? 0), action: requestText(text ?? ''), value: answer.value ?? '' }
      if (answer.isRefused) return t('lab.answered.refused', names)
      if (!text?.startsWith('get ')) return t('lab.answered.done', names)
      return t(answer.value === undefined ? 'lab.answered.nothing' : 'lab.answered.value', names)
    }
    if (message !== undefined) {
      const textParameters = { node: nameOf(message.from), peer: nameOf(message.to), index: message.index }
      const { kind: messageKind, isRefusal, lastIndex: last } = message
      if (last !== undefined) return t('lab.message.severalEntries', { ...textParameters, last })
      return t(`lab.message.${messageKind === 'saved' && isRefusal ? 'lacks' : messageKind}`, textParameters)
    }
    if (replica === undefined) return undefined
    const node = nameOf(replica.storeId)
    switch (kind) {
      case 'raft':
        // The recording does not say how long the replica waited.
        return replica.event?.kind === 'election-timeout' ? t('lab.noLeader', { node }) : eventText(replica)
      case 'lost':
        return t('lab.lostEntries', { node, index: replica.lastIndex + 1 })
      case 'gone':
        return t('lab.deleted', { node })
      case 'committed':
        // A raw engine in memory takes no simulated time, so one event can do both.
        return t(replica.appliedIndex < replica.committedIndex ? 'live.passed.committed' : 'lab.committedAndApplied', {
          node,
          index: replica.committedIndex,
        })
      case 'applied':
        return t('lab.applied', { node, index: replica.appliedIndex })
      case 'added':
        return t('lab.added', { node, index: replica.lastIndex })
      case 'saved':
        return t('live.passed.saved', { node, index: replica.savedIndex })
      default:
        return undefined
    }
  }

  /** Describes a violation, with readable node names and results. */
  function violationText({ text }: LabViolation): string {
    if (typeof text !== 'object' || !('id' in text)) return translateText(t, text)
    const namingT = namingNodes(t, () => ({ short: (member) => nameOf(nodeOfMember(member)) }))
    const results = ['result', 'peerResult'].flatMap((name) => {
      const result = text.parameters[name]
      return typeof result === 'string' ? [[name, `“${translateText(t, describeApplyResult(result))}”`] as const] : []
    })
    return translateText(namingT, { ...text, parameters: { ...text.parameters, ...Object.fromEntries(results) } })
  }

  /** Describes the harm that could follow a violation. Returns undefined if the verdict already names it. */
  function riskText(violation: LabViolation): string | undefined {
    const risk = riskOf(violation)
    return risk && translateText(t, risk)
  }

  return { nameOf, actionLabel, branchLabel, describeLabEvent, violationText, riskText }
}
