import { describe, expect, it } from 'vitest'
import type { CommandContext } from '#app/cli/command'
import { commands } from '#app/cli/command-list'
import { parseCommand, run } from '#app/cli/run'
import { screenOptions } from '#app/options/start-options.mjs'
import { parseCommandLine } from '#app/server/command-line'
import { SandboxError } from '#base/errors/sandbox-error'
import { documents, linesOf, programCall, shellWords } from './support/documents'
import { sourceTexts } from './support/source-texts'

/** Values for placeholders, such as `FILE`, and for what the program inserts, such as `{store}`. The first match counts. */
const samples: ReadonlyArray<readonly [placeholder: RegExp, value: string]> = [
  [/HOST:PORT(?:,\.\.\.)?/g, '10.0.0.1:22001'],
  [/\{again\}|\{familyAndFile\}/g, ''],
  [/\bKEY_HEX\b/g, '61'],
  [/\bENGINE\b|\{\w*(?:engine|words|otherName)\w*\}/g, './my-engine.mjs'],
  [/\bCOMMAND\b/g, 'status'],
  [/(?<=--bug )NAME/g, 'double-writes'],
  [/(?<=--threads )N/g, '2'],
  [/\bSTORE\b/g, 'store-4'],
  [/…/g, 'key value'],
  [/ ?\[options\]/g, ''],
  // A number is also a name, a file, an id and a key in hex.
  [/\{\w+\}|\b(?:ID|JOB|KEY|REGION|N)\b/g, '1234'],
]
const filled = (line: string): string => samples.reduce((text, [found, value]) => text.replace(found, value), line)

/** These would start real nodes, so only the names of their options are checked. */
const startsNodes: ReadonlySet<string> = new Set(['cluster', 'store', 'coordinator'])
const launcherOptions: ReadonlySet<string> = new Set(['--headless', '--print-runtime'])

/** Runs a command until it needs a cluster, a file or a process. @returns why its arguments were refused */
async function refusalOf(args: readonly string[]): Promise<string | undefined> {
  const notes: string[] = []
  const output = { write: () => Promise.resolve(), note: (line: string) => notes.push(line), progress: () => undefined }
  const harmless: Record<string | symbol, unknown> = {
    output,
    signal: new AbortController().signal,
    environment: {},
    program: 'dingo-sandbox',
    programFolder: '/app',
    terminalColumns: () => undefined,
  }
  const world = new Proxy({} as CommandContext, {
    get(_world, name) {
      if (name in harmless) return harmless[name]
      throw new SandboxError('CANCELLED', 'The arguments were accepted.')
    },
  })
  try {
    const [first = '--headless'] = args
    if (first !== '--help' && /^--|[.:/]/.test(first)) {
      parseCommandLine(['serve', ...args.filter((arg) => !launcherOptions.has(arg))])
    } else if (first !== '--help' && !startsNodes.has((await parseCommand(args)).listed.path.join(' '))) {
      await run(args, world)
    }
  } catch (thrown) {
    return SandboxError.from(thrown).message
  }
  return notes.find((note) => note.includes('INVALID_ARGUMENT'))
}

/** A command where users read it. */
interface Suggestion {
  readonly path: string
  /** Without the name of the program. */
  readonly line: string
  /** Whether users can copy it. A sentence can also mention a command without all that it needs. */
  readonly isComplete: boolean
}

async function refused(suggestions: readonly Suggestion[]): Promise<readonly string[]> {
  const found: string[] = []
  for (const { path, line, isComplete } of suggestions) {
    const refusal = await refusalOf(shellWords(filled(line)))
    const isOnlyShort = !isComplete && /is missing|needs another word|needs a value|Give --from/.test(refusal ?? '')
    if (refusal !== undefined && !isOnlyShort) found.push(`${path}: ${line}: ${refusal}`)
  }
  return found
}

const names = commands.map(({ path }) => path.join(' '))
const anyName = `(?:${names.join('|')})`
const isOnlyName = (line: string): boolean => names.some((name) => `${name} `.startsWith(`${line} `))

describe('texts of the program, in all languages', () => {
  const texts = sourceTexts(new RegExp(`[ '"\`（“]--[a-z]|dingo-sandbox |program(?:Name)?\\} |["“]${anyName}[ "”]`))

  it('suggest only commands that the program accepts', async () => {
    const patterns = [
      // In quotation marks, or up to the end of the line.
      /["“`](?:dingo-sandbox|\{\w*program(?:Name)?\}) ([^"”`]+)["”`]/g,
      /(?<![\w"“`-]|# )(?:dingo-sandbox|\{\w*program\}) ([a-z-][ -~]*)/g,
      new RegExp(`["“](${anyName}(?: [^"”]*)?)["”]`, 'g'),
    ]
    // The program writes its name before these.
    const withoutProgram = new RegExp(`^(${anyName} (?:\\{\\w+\\} )?--.*)`, 'g')
    const suggestions = texts.flatMap(({ path, text }) =>
      [...patterns, withoutProgram]
        .flatMap((pattern) => Array.from(text.matchAll(pattern), ([, line = '']) => line.trim()))
        .map((line) => ({ path, line, isComplete: !isOnlyName(line) })),
    )
    const lines = suggestions.map(({ path, line }) => `${path}: ${line}`)
    expect(lines).toContain('src-main/locales/base/advice/zh-cn.ts: cluster --host ADDRESS')
    expect(lines).toContain('src-main/locales/tools/operations/en.ts: drain {word} --undo')
    expect(lines).toContain('src-main/database/client/common/advice-steps.ts: store remove {text_node_step_storeId_}')
    expect(await refused(suggestions)).toEqual([])
  })

  it('name only options that exist', async () => {
    const loaded = await Promise.all(commands.map((listed) => listed.load()))
    const known = new Set([
      ...loaded.flatMap(({ options }) => options.map(({ name }) => `--${name}`)),
      ...Object.keys(screenOptions).map((name) => `--${name}`),
      ...launcherOptions,
      ...['--help', '--version', '--open'],
      // Of Chromium.
      '--disable-gpu',
      // Of npm.
      ...['--include', '--no-audit', '--no-fund', '--loglevel'],
      // Of Docker, and of an engine of the user.
      ...['--cap-add', '--flag'],
    ])
    const unknown = texts
      .filter(({ text }) => text.includes(' '))
      .flatMap(({ path, text }) => (text.match(/(?<![\w-])--[a-z][\w-]*/g) ?? []).map((option) => ({ path, option })))
      // DingoDB's own tools write options with underscores.
      .filter(({ option }) => !known.has(option) && !option.includes('_'))
    expect(unknown).toEqual([])
  })
})

describe('documents', () => {
  it('contain only commands that the program accepts', async () => {
    const withOptions = new RegExp(`^${anyName} (?:.* )?--[a-z]`)
    const suggestions = documents.flatMap((document) =>
      linesOf(document).flatMap((line): Suggestion[] => {
        const { path } = document
        if (!programCall.test(line)) return withOptions.test(line) ? [{ path, line, isComplete: false }] : []
        const words = line.replace(programCall, '')
        return [{ path, line: words, isComplete: !isOnlyName(words) }]
      }),
    )
    expect(suggestions.length).toBeGreaterThan(50)
    expect(await refused(suggestions)).toEqual([])
  })
})
