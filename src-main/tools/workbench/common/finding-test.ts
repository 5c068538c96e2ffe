/** The parts of a finding from which a test can repeat it. */
interface RepeatableFinding {
  readonly operations?: string | undefined
  readonly savedOperations?: string | undefined
  readonly seed?: number | undefined
  readonly fileSystem?: string | undefined
}

/** The name of a module's file, or else the engine as the command line names it. */
export type EngineOfTest = { readonly fileName: string } | { readonly argument: string }

/** Returns the code of a test that fails while the engine has the defect. Without operations, it repeats the whole run. */
export function formatFindingTest(engine: EngineOfTest, run: string, finding: RepeatableFinding): string {
  const { operations = finding.savedOperations, seed, fileSystem } = finding
  const isModule = 'fileName' in engine
  const options =
    operations === undefined
      ? [
          `only: [${quote(run)}]`,
          ...(seed === undefined ? [] : [`firstSeed: ${seed}`]),
          ...(fileSystem === undefined ? [] : [`fileSystem: ${quote(fileSystem)}`]),
        ]
      : [
          `replay: \`\n${operations
            .trim()
            .replace(/[\\`$]/g, '\\$&')
            .replace(/^(?=.)/gm, '      ')}\n    \``,
        ]
  const title = `the engine passes ${run}${seed === undefined ? '' : `, seed ${seed}`}`
  return [
    ...(isModule ? ['// Save this file beside the engine.'] : []),
    "import { test } from 'node:test' // or 'vitest'",
    "import { testEngine } from 'dingodb-store-sandbox'",
    '',
    `test(${quote(title)}, { timeout: 600_000 }, async ({ signal }) => {`,
    `  await testEngine(${isModule ? `new URL(${quote(`./${encodeURIComponent(engine.fileName)}`)}, import.meta.url)` : quote(engine.argument)}, {`,
    ...['signal', ...options].map((option) => `    ${option},`),
    '  })',
    '})',
    '',
  ].join('\n')
}

const quote = (value: string): string => `'${JSON.stringify(value).slice(1, -1).replaceAll("'", "\\'")}'`
