import { text } from '#locales/app/text'
import type { Text } from '#locales/text'
import { usageError } from '../options'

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
  if (prefix === undefined)
    throw usageError(text('commandErrors.onlyPrefixes'), text('commandErrors.onlyPrefixesAdvice'))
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

const noSql = text('commandErrors.noSql')
const noSuchCommand = text('commandErrors.noShellCommand')
const unsupportedStatements: ReadonlyArray<readonly [RegExp, Text, Text]> = [
  [/^select\s+\d+$/i, noSuchCommand, text('commandErrors.toSelectTable')],
  [/^select\b/i, noSql, text('commandErrors.toReadRows')],
  [/^(?:insert\s+into|update)\b/i, noSql, text('commandErrors.toWriteRow')],
  [/^delete\s+from\s+[^\s-]/i, noSql, text('commandErrors.toDeleteRow')],
  [/^create\b/i, noSql, text('commandErrors.toCreateTable')],
  [/^(?:drop|truncate|flushall|flushdb)\b/i, noSuchCommand, text('commandErrors.toDropTable')],
  [/^(?:\\copy|copy)\b/i, noSuchCommand, text('commandErrors.toCopy')],
  [/^(?:multi|exec|discard|start\s+transaction)\b/i, noSuchCommand, text('commandErrors.toTransact')],
  [/^(?:commit|rollback)\b/i, text('commandErrors.notBegun'), text('commandErrors.toBegin')],
  [/^(?:expire|setex|ttl|set\s.*\s[ep]x\s+\d+$)\b/i, noSuchCommand, text('commandErrors.toExpire')],
  [/^(?:exists|mget|hget|hgetall)\b/i, noSuchCommand, text('commandErrors.toReadValue')],
  [/^(?:mset|hset|incr|append)\b/i, noSuchCommand, text('commandErrors.toWriteValue')],
  [/^\\x\b/, noSuchCommand, text('commandErrors.toExpand')],
  [/^(?:\\watch|monitor)\b/i, noSuchCommand, text('commandErrors.toRepeat')],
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
