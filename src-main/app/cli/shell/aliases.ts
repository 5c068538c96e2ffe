import { usageError } from '#app/options/parse-options'

type Args = readonly string[]

const describeCommand = (args: Args): Args => (args.length === 0 ? ['table', 'list'] : ['table', 'show', ...args])
const aliasFor =
  (...command: Args) =>
  (args: Args): Args => [...command, ...args]

/** Commands from psql, mysql and redis-cli that exist here under another name. */
const aliases = new Map<string, (args: Args) => Args>([
  ['\\q', aliasFor('exit')],
  ['quit', aliasFor('exit')],
  ['\\?', aliasFor('help')],
  ['\\h', aliasFor('help')],
  ['?', aliasFor('help')],
  ['\\c', aliasFor('use')],
  ['\\d', describeCommand],
  ['\\dt', describeCommand],
  ['\\l', describeCommand],
  ['describe', describeCommand],
  ['desc', describeCommand],
  ['ls', describeCommand],
  ['tables', describeCommand],
  ['\\conninfo', aliasFor('status')],
  ['info', aliasFor('status')],
  ['ping', aliasFor('status')],
  ['set', aliasFor('put')],
  ['del', aliasFor('delete')],
  ['dbsize', aliasFor('scan', '--count')],
  ['keys', keysCommand],
])

function keysCommand([pattern = '*', ...restArgs]: Args): Args {
  const [, prefix] = /^([^*?[]*)\*$/.exec(pattern) ?? []
  if (prefix === undefined) throw usageError('Only key prefixes can be matched.', 'Usage: keys PREFIX*.')
  return ['scan', '--keys', ...(prefix === '' ? [] : ['--prefix', prefix]), ...restArgs]
}

/** Translates another tool's command into ours. Commands may be uppercase. @throws SandboxError INVALID_ARGUMENT */
export function expandAlias([first = '', ...rest]: Args): Args {
  const name = first.startsWith('-') ? first : first.toLowerCase()
  return aliases.get(name)?.(rest) ?? [name, ...rest]
}

/** The read-only SQL statements that mean exactly what one of our commands does, with that command. */
const sqlTranslations: ReadonlyArray<readonly [RegExp, Args]> = [
  [/^show\s+(?:tables|databases)$/i, ['table', 'list']],
  [/^select\s+\*\s+from\s+([\w.]+)$/i, ['scan', '--table', '$1']],
  [/^select\s+\*\s+from\s+([\w.]+)\s+limit\s+(\d+)$/i, ['scan', '--table', '$1', '--limit', '$2']],
  [/^select\s+count\(\*\)\s+from\s+([\w.]+)$/i, ['scan', '--count', '--table', '$1']],
]

const noSql = 'This shell does not run SQL.'
const noSuchCommand = 'This shell has no such command.'
const unsupportedStatements: ReadonlyArray<readonly [RegExp, problem: string, advice: string]> = [
  [/^select\s+\d+$/i, noSuchCommand, 'To select a table, type: use TABLE.'],
  [/^select\b/i, noSql, 'To read rows, type "scan --table NAME" or "get KEY --table NAME".'],
  [/^(?:insert\s+into|update)\b/i, noSql, 'To write a row, type "put KEY VALUE --table NAME".'],
  [/^delete\s+from\s+[^\s-]/i, noSql, 'To delete a row, type "delete KEY --table NAME".'],
  [/^create\b/i, noSql, 'To create a table, type "table create NAME".'],
  [/^(?:drop|truncate|flushall|flushdb)\b/i, noSuchCommand, 'To drop a table with its data, type "table drop NAME".'],
  [/^(?:\\copy|copy)\b/i, noSuchCommand, 'Use "table import" or "table export".'],
  [
    /^(?:multi|exec|discard|start\s+transaction)\b/i,
    noSuchCommand,
    'A transaction starts with begin, and ends with commit or rollback.',
  ],
  [/^(?:commit|rollback)\b/i, 'No transaction has begun.', 'Type "begin" first.'],
  [
    /^(?:expire|setex|ttl|set\s.*\s[ep]x\s+\d+$)\b/i,
    noSuchCommand,
    'To make a value expire, type "put KEY VALUE --ttl 60000", in milliseconds.',
  ],
  [/^(?:exists|mget|hget|hgetall)\b/i, noSuchCommand, 'To read a value, type "get KEY".'],
  [/^(?:mset|hset|incr|append)\b/i, noSuchCommand, 'To write a value, type "put KEY VALUE".'],
  [/^\\x\b/, noSuchCommand, 'Add --json to a command.'],
  [/^(?:\\watch|monitor)\b/i, noSuchCommand, 'To repeat a command, type: watch COMMAND.'],
]

/** Matches the part of a line before the command that `watch` repeats. */
export const watchPrefix = /^\s*watch\s+(?:-n\s*\S+\s+)?/

/**
 * Translates input that the quoting rules would mangle: SQL, and commands that begin with a backslash.
 * @throws SandboxError INVALID_ARGUMENT for an unsupported statement, naming the command to use instead.
 */
export function translateLine(line: string): string {
  // The patterns can overflow V8's stack on megabytes, and the commands of other tools are short.
  if (line.length > 100_000) return line
  const [prefix = ''] = watchPrefix.exec(line) ?? []
  return prefix + translateStatement(line.slice(prefix.length))
}

function translateStatement(line: string): string {
  const statement = line.trim().replace(/(?<![\s;])[\s;]+$/, '')
  const translation = sqlTranslations.find(([pattern]) => pattern.test(statement))
  if (translation !== undefined) return statement.replace(translation[0], translation[1].join(' '))
  const [, problem, hint] = unsupportedStatements.find(([pattern]) => pattern.test(statement)) ?? []
  if (problem !== undefined) throw usageError(problem, hint)
  return line.replace(/^\s*(\\[a-z?]+)\+?/i, "'$1'")
}
