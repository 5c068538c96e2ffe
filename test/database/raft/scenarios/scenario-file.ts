// A scenario file is a list of cases. Each has a command, optional lines of input, the line `----`, and the output that
// etcd's library gave, up to an empty line. Between cases, a line that begins with `#` is a comment.

import assert from 'node:assert/strict'

/** One command, with its recorded output. */
export interface ScenarioCase {
  readonly line: number
  readonly command: string
  /** The arguments without a name. */
  readonly words: readonly string[]
  /** The arguments `name=value` and `name=(value, value)`. */
  readonly options: ReadonlyMap<string, readonly string[]>
  readonly input: string
  /** The lines, without their indentation. */
  readonly output: readonly string[]
}

/** Splits a file into its cases. @throws if a command has no `----` */
export function parseScenario(text: string): ScenarioCase[] {
  const lines = [...text.split('\n').map((line) => line.trim()), '']
  const cases: ScenarioCase[] = []
  for (let start = 0; start < lines.length; start++) {
    if (lines[start] === '' || lines[start]!.startsWith('#')) continue
    const divider = lines.indexOf('----', start)
    assert(divider > start, `The command in line ${start + 1} has no "----" after it.`)
    const end = lines.indexOf('', divider)
    const [head = '', ...input] = lines.slice(start, divider).join('\n').replaceAll('\\\n', ' ').split('\n')
    const output = lines.slice(divider + 1, end)
    cases.push({ line: start + 1, ...parseCommand(head), input: input.join(' ').trim(), output })
    start = end
  }
  return cases
}

function parseCommand(text: string): Pick<ScenarioCase, 'command' | 'words' | 'options'> {
  const [command = '', ...rest] = text.match(/[^\s=]+=\([^)]*\)|\S+/g) ?? []
  const words: string[] = []
  const options = new Map<string, string[]>()
  for (const argument of rest) {
    const [, name, values = ''] = /^([^=]+)=(.*)$/.exec(argument) ?? []
    if (name === undefined) words.push(argument)
    else options.set(name, values.match(/[^\s,()]+/g) ?? [])
  }
  return { command, words, options }
}

/** Reads a whole number. @throws for anything else */
export function countFrom(text: string | undefined): number {
  assert(text !== undefined && /^\d+$/.test(text), `Expected a number, but found "${text ?? ''}".`)
  return Number(text)
}

/** Returns the value of an option, which must be one of `allowed`. The first of these is the default. */
export function choiceOf({ options }: ScenarioCase, name: string, allowed: readonly string[]): string {
  const value = options.get(name)?.join() ?? allowed[0]!
  assert(allowed.includes(value), `The option "${name}" has the unknown value "${value}".`)
  return value
}

/** Fails unless all options of a case have one of these names. */
export function allowOptions({ options }: ScenarioCase, names: readonly string[]): void {
  for (const name of options.keys()) assert(names.includes(name), `The option "${name}" is unknown.`)
}
