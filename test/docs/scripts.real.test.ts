import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { beforeAll, expect, it } from 'vitest'
import { scripts } from '../../package.json'
import { projectDirectory } from '../support/capabilities'
import { documents, linesOf, readProjectFile, shellWords } from './support/documents'

/** These have no options of their own. */
const withoutOptions = ['build', 'generate', 'prepare', 'prepack', 'lint', 'typecheck', 'format']
const withOptions = Object.entries(scripts).filter(([name]) => !withoutOptions.includes(name.replace(/:.*/, '')))
const helps = new Map<string, string>()

const runScript = (script: string, ...args: readonly string[]) =>
  promisify(execFile)(process.execPath, [...shellWords(script).slice(1), ...args], { cwd: projectDirectory })

const namesOf = (script: string) => helps.get(script)!.match(/(?<=^ {2})\S+$/gm)!

beforeAll(async () => {
  for (const [name, script] of withOptions) helps.set(name, (await runScript(script, '--help')).stdout)
  for (const script of ['bench', 'suite'] as const) {
    for (const name of namesOf(script))
      helps.set(`${script} -- ${name}`, (await runScript(scripts[script], name, '--help')).stdout)
  }
})

it('each script answers --help with its usage', () => {
  for (const name of helps.keys()) {
    expect(helps.get(name), name).toMatch(new RegExp(`npm (?:run )?${name}\\s`))
  }
})

it('names every option that a benchmark reads in its usage', () => {
  for (const name of namesOf('bench')) {
    const code = readProjectFile(`test/bench/${name}/main.ts`)
    const read = /([\w-]+)'?: \{ type: '(?:string|boolean)'|(?:includes|option|valueOf)\('--([\w-]+)'/g
    for (const [, parsed, searched] of code.matchAll(read))
      expect(helps.get(`bench -- ${name}`)).toContain(`--${parsed ?? searched ?? ''}`)
  }
})

it('refuses an unknown option of a script before it builds anything', async () => {
  await expect(runScript(scripts.bench, 'idle-regions', '--second')).rejects.toMatchObject({
    code: 2,
    stderr: 'Unknown option --second. See --help.\n',
  })
})

it('finds only scripts and options in documents that exist', () => {
  const wrong = documents.flatMap((document) =>
    linesOf(document).flatMap((line) => {
      const [, name, rest = ''] =
        /\bnpm (?:run |(?=start|test))((?:bench|suite) -- \w[\w-]*|[\w:-]+)(.*)/.exec(line) ?? []
      if (name === undefined || name.endsWith(' NAME')) return []
      const known: readonly string[] = ['--help', ...(helps.get(name)?.match(/--[a-z][\w-]*/g) ?? [])]
      // The word after --chromium is its value: a switch of Chromium.
      const options = rest.replaceAll(/(?<=--chromium) \S+/g, '').match(/--[a-z][\w-]*/g) ?? []
      return (name in scripts || helps.has(name)) && options.every((option) => known.includes(option))
        ? []
        : [`${document.path}: ${line}`]
    }),
  )
  expect(wrong).toEqual([])
})
