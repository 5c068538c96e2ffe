import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, it } from 'vitest'
import { stageNames } from '#database/tracing/common/stages'
import { en } from '#renderer/locales/en'

const root = resolve(import.meta.dirname, '../..')
const sources = ['src-main', 'src-renderer']
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((path) => join(root, folder, path)),
  )
  .filter(
    (path) =>
      /\.(ts|vue)$/.test(path) &&
      !/[\\/](generated|src-(main[\\/]locales[\\/]\w+|renderer[\\/]locales)[\\/][\w-]+)[\\/]/.test(path),
  )
  .map((path) => readFileSync(path, 'utf8'))
  .join('\n')

const idsIn = (texts: object, prefix = ''): readonly string[] =>
  Object.entries(texts).flatMap(([key, text]: [string, unknown]) =>
    typeof text === 'object' && text !== null ? idsIn(text, `${prefix}${key}.`) : [prefix + key],
  )

it('has no text that nothing uses', () => {
  const literals = new Set(Array.from(sources.matchAll(/['"`]([\w-]+(?:\.[\w-]+)*)['"`]/g), ([, id]) => id))
  const names = new Set(
    Array.from(sources.matchAll(/([\w-]+)['"`]?\??:|['"`]([\w -]+)['"`]/g), ([, key, word]) => key ?? word),
  )
  // Such as `error.known.${code}.what`, whose code must be a name in the sources.
  const templates = Array.from(sources.matchAll(/`([\w-]+\.(?:[\w.-]|\$\{[^`{}]*\})*)`/g), ([, template = '']) =>
    template.replaceAll('.', '\\.').replace(/\$\{[^{}]*\}/g, '([\\w -]+)'),
  )
  const made = [...new Set(templates)].map((template) => new RegExp(`^${template}$`))
  // The names of stages contain a dot.
  const stageSentences = new Set(stageNames.map((stage) => `stageSentence.of.${stage}`))
  const isUsed = (id: string) =>
    literals.has(id) ||
    stageSentences.has(id) ||
    made.some((template) =>
      template
        .exec(id)
        ?.slice(1)
        .every((name) => names.has(name)),
    )
  expect(idsIn(en).filter((id) => !isUsed(id))).toEqual([])
})

it('has a text for each id that the page translates', () => {
  const ids = new Set(idsIn(en))
  const translated = Array.from(sources.matchAll(/\bt\('([\w.-]+)'/g), ([, id = '']) => id)
  expect(translated.filter((id) => !ids.has(id))).toEqual([])
})
