import type { ActionForm } from '#tools/simulation/cluster/actions'
import type { Said } from '../claim'
import { claimsFor, inLab, type LabClaim, type LabTruth } from './lab-truth'

type Values = readonly string[]
/** The parameters that the label of an action must have; undefined if it has another label. */
type Meaning = (form: ActionForm, values: Values) => Said | undefined

export const rowOf = (path = ''): string => path.slice(path.indexOf('/') + 1)
const nodeOf = (name = '') =>
  name.startsWith('leader of ') ? 'the leader' : name.replace('store-', 'S').replace('coordinator-', 'C')

const meaning =
  (forms: RegExp, parameters: (values: Values) => Said | undefined = () => ({})): Meaning =>
  (form, values) =>
    forms.test(form) ? parameters(values) : undefined
const ofRow = (forms: RegExp) => meaning(forms, ([path]) => ({ target: rowOf(path) }))
const ofTable = (forms: RegExp) => meaning(forms, ([target]) => ({ target }))
const ofNode = (forms: RegExp, test = (_values: Values) => true) =>
  meaning(forms, (values) => (test(values) ? { target: nodeOf(values[0]) } : undefined))
const twoRows = (one?: string, other?: string) => ({ target: `${rowOf(one)}, ${rowOf(other)}` })
const isZero = ([, ms]: Values) => ms === '0'

const meanings: Readonly<Record<string, Meaning>> = {
  put: ofRow(/^put /),
  get: ofRow(/^get KEY$/),
  'get-many': ofRow(/^get-many /),
  'get as of': ofRow(/^get KEY as of/),
  delete: ofRow(/^delete KEY$/),
  insert: ofRow(/^insert /),
  scan: ofRow(/^scan /),
  'delete-range': ofRow(/^delete-range /),
  batch: ofRow(/^batch /),
  split: ofRow(/^split /),
  append: meaning(/^append /, ([, one, other]) => twoRows(one, other)),
  read: meaning(/^read /, ([one, other]) => twoRows(one, other)),
  'read-all': ofTable(/^read-all /),
  table: ofTable(/^table /),
  'transactional-table': ofTable(/^transactional-table /),
  'vector-table': ofTable(/^vector-table /),
  'put-vector': ofRow(/^put-vector /),
  'delete-vector': ofRow(/^delete-vector /),
  search: ofTable(/^search /),
  drop: ofTable(/^drop /),
  ...Object.fromEntries(
    'kill start stop resume suspend lose-disk damage-log back-up restore other-cluster remove-store snapshot clock delay'
      .split(' ')
      .map((verb) => [verb, ofNode(new RegExp(`^${verb} NODE`))]),
  ),
  pause: ofNode(/^pause NODE$/),
  'pause after': ofNode(/^pause NODE after/),
  'power-loss': ofNode(/^power-loss NODE( keeps SURVIVAL)?$/),
  'power-loss in': ofNode(/^power-loss NODE in/),
  disconnect: meaning(/^disconnect NODE( from NODE)?$/, (nodes) => ({ target: nodes.map(nodeOf).join('–') })),
  'disconnect to': meaning(/^disconnect NODE to/, ([from, to]) => ({ target: nodeOf(from), peer: nodeOf(to) })),
  ...Object.fromEntries(
    ['slow', 'fail', 'hang', 'sound'].map((how) => [`disk ${how}`, ofNode(new RegExp(`^disk NODE ${how}`))]),
  ),
  'slow-apply': ofNode(/^slow-apply /, (values) => !isZero(values)),
  'slow-apply 0': ofNode(/^slow-apply /, isZero),
  'slow-reads': ofNode(/^slow-reads /, (values) => !isZero(values)),
  'slow-reads 0': ofNode(/^slow-reads /, isZero),
  ...Object.fromEntries(
    'reconnect merge move transfer finish add-store network reseed schedulers eager-client cancel-changes'
      .split(' ')
      .concat('keep-faults', 'final-accident', 'pause-client', 'suspend-client')
      .map((verb) => [verb, meaning(new RegExp(`^${verb}( |$)`))]),
  ),
}

/** The action with the number that the place gives; otherwise all up to now. */
const actionsFor = ({ action }: Said, { branch, event }: LabTruth) =>
  branch.statements.filter(({ at }, place) => (typeof action === 'number' ? place === action : at <= event))

const did =
  (of: Meaning): LabClaim =>
  (said, truth) =>
    actionsFor(said, truth).some(({ form, values }) => {
      const wanted = of(form, values)
      return wanted !== undefined && Object.entries(wanted).every(([name, value]) => said[name] === value)
    })

const write = ([path, value]: Values) => `write ${value} to ${rowOf(path)}`

/** The names of actions in the headline, on the time bar, in a story, or as the name of a branch. */
export const actionClaims = inLab({
  ...claimsFor('lab.action', Object.keys(meanings), (name) => did(meanings[name]!)),
  ...claimsFor('lab.messageFate', ['lost', 'twice', 'late'], (fate) =>
    did(ofNode(/^message /, (values) => values.at(-1) === fate)),
  ),
  'lab.theLeader': did((_form, values) => (values.some((each) => each.startsWith('leader of ')) ? {} : undefined)),
  'lab.writeValue': did(meaning(/^put /, ([path, value]) => ({ key: rowOf(path), value }))),
  'lab.ifMissing': did(meaning(/^put .* if/, (values) => (values[2] === '' ? { write: write(values) } : undefined))),
  'lab.ifValue': did(meaning(/^put .* if/, (values) => ({ write: write(values), value: values[2] }))),
  // Each action that it names is one of the last event with actions.
  'lab.youDid': (_said, truth, { parts }) => {
    const last = truth.branch.statements.findLast(({ at }) => at <= truth.event)?.at
    const numbers = truth.branch.statements.flatMap(({ at }, place) => (at === last ? [place] : []))
    return parts.every(({ id, parameters }) => {
      const of = meanings[id.replace('lab.action.', '')]
      return of === undefined || numbers.some((action) => did(of)({ action, ...parameters }, truth, parts[0]!))
    })
  },
})
