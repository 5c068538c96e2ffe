import { commandOf, type CommandStep, type ManualAction } from '#database/client/common/advice-steps'
import { PROGRAM, render, type Text, type TextId } from '#locales/text'
import { problemTexts, text } from '#locales/tools/problem-text'
import { MAX_EVIDENCE_AGE_MS, type ProblemKind, type TableState } from '#tools/inspection/diagnosis/common/problem'
import type { CheckResult, Verdict } from '#tools/inspection/diagnosis/verdict'
import { NEW_REGION_GRACE_MS } from '#tools/inspection/regions/region-facts'
import { duration, problemConditions, type ProblemCondition } from './problem-conditions'

const outcomes: Readonly<Record<Verdict['outcome'], string>> = {
  problems: 'A check has found a problem. `doctor` exits with 5',
  incomplete: 'No problem was found, but a check is `not-checked`. `doctor` exits with 6',
  healthy: 'All checks that the cluster supports are `clean`. `doctor` exits with 0',
}

const checkResults: Readonly<Record<CheckResult['result'], string>> = {
  clean: 'The program has read all that the check needs, and found nothing',
  problem: 'The check has found a problem. With a `reason`, it may have missed others',
  'not-checked': 'A call has failed, a limit was reached, or the check was not run. `reason` says which',
  unsupported: 'The cluster cannot report this, as with deadlocks in DingoDB',
}

const tableStates: Readonly<Record<TableState, string>> = {
  fails: 'Requests for some of its keys fail',
  'rows-missing': 'The folders that you have opened lack some of its rows',
  unknown: 'Nothing shows whether it works, as while the coordinators have no majority',
  'read-only': 'The cluster refuses writes',
  'rows-locked': 'A transaction has kept some of its rows locked for long',
  works:
    'Each of its leaders has just confirmed a majority, no Engine of it has failed, and the coordinators accept writes',
}

const manualActions: Readonly<Record<ManualAction, string>> = {
  'start-node': 'Start or resume the node',
  'restart-node': 'Remove the cause, and restart the node',
  'repair-disk': "Repair the node's disk, or free up space",
  'repair-network': "Repair the node's links",
  'give-address': 'Give an address that works from here, or use a tunnel',
  'delete-old-files': 'Delete the folder that the node has set aside',
  'restore-backup': 'Restore a backup, or [save the rows that are left](../use/rescue-data.md#after-a-lost-majority)',
  wait: 'Wait, because the problem ends by itself',
}

/** The ids in these steps become the placeholders of {@link english}. */
const ids = { regionId: 1001, storeId: 1002, jobId: 1003, keyHex: 'KEY_HEX' }
const commandFor = (action: CommandStep['action']) => commandOf({ action, ...ids })

/** The command that the advice of a kind has as `{command}`. */
const commandActions: Readonly<Partial<Record<ProblemKind, CommandStep['action']>>> = {
  'forced-read-only': 'allow-writes',
  'gc-stopped': 'start-gc',
  'job-stuck': 'cancel-job',
  'index-failed': 'rebuild-index',
  'index-not-ready': 'rebuild-index',
  'index-incomplete': 'rebuild-index',
}

/** Renders messages as Markdown, with placeholders in place of a cluster's ids. */
function english(kind: ProblemKind, messages: readonly TextId[]): string {
  const action = commandActions[kind]
  const parameters: Text['parameters'] = {
    ...(action && { command: commandFor(action) }),
    remove: commandFor('remove-replica'),
    add: commandFor('add-replica'),
    drop: commandFor('drop-region'),
    locks: commandFor('resolve-lock'),
    jobs: text.command`dingo-sandbox jobs --finished`,
    route: text('repairs.place.route'),
    restart: text('repairs.place.restart'),
    region: ids.regionId,
    store: text.node(ids.storeId),
  }
  const texts = messages.map((id) => ({ id, parameters }))
  return render(texts, { command: (line) => `\`${line}\`` })
    .replace(/["“](`[^`]+`)["”]/g, '$1')
    .replaceAll(String(ids.regionId), 'REGION')
    .replaceAll(String(ids.storeId), 'STORE')
    .replaceAll(String(ids.jobId), 'JOB')
}

function sectionOf(kind: ProblemKind): string {
  const standard = (part: string) => [`problem.${kind}.${part}` as TextId]
  const condition: ProblemCondition = problemConditions[kind]
  const { when, effect = standard('effect'), advice = standard('advice'), more } = condition
  return [
    `### ${kind}`,
    `${when} ${english(kind, effect)}`.trimEnd(),
    `**What to do:** ${english(kind, advice)}${more === undefined ? '' : ` More: ${more}.`}`,
  ].join('\n\n')
}

const table = (heading: string, meanings: Readonly<Record<string, string>>): string =>
  [
    `| ${heading} | meaning |`,
    '| --- | --- |',
    ...Object.entries(meanings).map(([name, meaning]) => `| \`${name}\` | ${meaning} |`),
  ].join('\n')

/** Returns the text of docs/reference/problems.md. */
export function problemReference(): string {
  const kinds = Object.keys(problemTexts.problem) as ProblemKind[]
  const groups = [...Object.keys(problemTexts.check), undefined].map((name) => ({
    title: name === undefined ? 'any check' : `the check \`${name}\``,
    kinds: kinds.filter((kind) => problemConditions[kind].check?.name === name),
  }))
  const parts = [
    '<!-- Generated by test/docs/support/problem-reference.ts. To rewrite this file, run: npx vitest run problem-reference --update -->',
    '# Problems',
    `This page lists every problem that Overview and \`${PROGRAM} doctor\` can report, under the code that \`--json\` prints. Both put the most serious problem first, and causes before their effects. So follow the first advice, and then check again. [Inspect a cluster](../use/inspect-a-cluster.md) shows how to begin.`,
    ...groups.flatMap((group) => [`## Found by ${group.title}`, ...group.kinds.map(sectionOf)]),
    '## The verdict',
    '`doctor --json` prints `{verdict, checks, findings, affectedTables}`. `findings` has the problems, each as `{severity, problem, message, details, advice, steps, regionIds, storeIds}`, where `problem` is the code. The `severity` is `error` if requests fail or may fail silently, and otherwise `warning`.',
    table('`verdict`', outcomes),
    '`checks` has the `result` of each check, by its name:',
    table('`result`', checkResults),
    'A warning that only says what could not be read, such as `stores-alone`, makes the verdict `incomplete`. `status` and a saved cluster are never `healthy`, because they lack the locks; `status` also skips the comparison of the stores with the coordinators.',
    `The steps of a split, merge or move that is making progress are no problems. A new region gets ${duration(NEW_REGION_GRACE_MS)} to create its replicas and elect a leader. If the evidence of a problem is more than ${duration(MAX_EVIDENCE_AGE_MS)} old, as in a saved cluster, the program gives no advice that changes the cluster, and asks you to check again.`,
    '### Affected tables',
    '`affectedTables` has the `name` and the `state` of each table that the problems affect. A table has the state of its worst region. With `mayLackTables`, as without coordinators, not all tables could be found, and the state of the others is unknown.',
    table('`state`', tableStates),
    '### Steps of the advice',
    '`steps` has the advice as data. A step has an `action`, and either a `command` or the `nodes` on which you must work: ids of stores, or addresses of coordinators. No command has `--force`. A problem has no steps if you must investigate, or repair another problem first. These actions have no command:',
    table('`action`', manualActions),
  ]
  return `${parts.join('\n\n')}\n`
}
