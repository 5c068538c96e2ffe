import { describe, expect, it } from 'vitest'
import { resolveLanguage } from '#renderer/services/i18n/i18n'
import { createTranslator, messages } from '#test/support/translator'

/** Texts by key, such as `shell.theme`. */
function texts(node: object, path = ''): Map<string, string> {
  const found = new Map<string, string>()
  for (const [key, value] of Object.entries(node)) {
    const name = path === '' ? key : `${path}.${key}`
    if (typeof value === 'string') found.set(name, value)
    else for (const [below, text] of texts(value as object, name)) found.set(below, text)
  }
  return found
}
/** vue-i18n separates singular and plural by ` | `. */
const formsOf = (text: string) => text.split(' | ')
const parametersOf = (text: string) =>
  [...(formsOf(text).at(-1) ?? '').matchAll(/\{(?:[^{} ]+ )?(\w+)\}/g)].map(([, name]) => name).sort()

/** Not translated (docs/contributing/add-a-screen.md). */
const names =
  /^(RocksDB|LevelDB|Memory|Region|Raft|Leader|Follower|Learner|Candidate|term|put|delete|[Ee]poch|[Kk]ey|Value|Store|Coordinator|Schema|WAL|memtable|SST|ID|CSV|JSON|Hex|UTF-8|MVCC|TTL|Protobuf|L2|HNSW|Flat|DingoDB)$/

/** The classes of DingoDB's design document keep their names, too. */
const classNames = /^(RaftKvEngine|RocksEngine|MemEngine|StoreService|RaftNodeManager)$/

/** Whether a text has only names, numbers, units, parameters and symbols. */
function isMadeOfNames(text: string): boolean {
  const words = text.replace(/\{[^{}]+\}/g, ' ').split(/[^\p{L}\p{N}-]+/u)
  return words.every(
    (word) =>
      word === '' || names.test(word) || classNames.test(word) || /^p?[0-9]+$|^(ms|s|KiB|MiB|GiB|B)$/.test(word),
  )
}

const english = texts(messages.en)
const chinese = texts(messages['zh-CN'])

describe('texts', () => {
  it('has the same texts in both languages', () => {
    expect([...chinese.keys()].sort()).toEqual([...english.keys()].sort())
    expect(english.size).toBeGreaterThan(50)
  })

  it('has valid texts with equal parameters in both languages', () => {
    for (const key of english.keys()) {
      const en = english.get(key) ?? ''
      const zh = chinese.get(key) ?? ''
      expect(parametersOf(zh), key).toEqual(parametersOf(en))
      expect(formsOf(en).length, key).toBeLessThanOrEqual(2)
      expect(formsOf(zh), key).toHaveLength(1)
      for (const text of [...formsOf(en), zh]) {
        expect(text.trim(), key).toBe(text)
        expect(text, key).not.toBe('')
        // vue-i18n interprets `|` and `@`.
        expect(text, key).not.toMatch(/[|@]/)
      }
    }
  })

  it('translates all texts except names', () => {
    const same = [...english].filter(([key, text]) => chinese.get(key) === text)
    const untranslated = same.filter(([, text]) => !isMadeOfNames(text))
    expect(untranslated).toEqual([])
  })

  it('says "1 region" and "2 regions"', () => {
    const { t } = createTranslator('en').global
    expect(t('data.regionCount', { count: '1' }, 1)).toBe('1 region')
    expect(t('data.regionCount', { count: '2,000' }, 2000)).toBe('2,000 regions')
    expect(t('data.regionCount', { count: '0' }, 0)).toBe('0 regions')
  })

  it('formats all texts', () => {
    const { t, locale } = createTranslator('en').global
    expect(t('welcome.enginesLoaded', { loaded: 2, all: 3 })).toBe('2 of 3 loaded')
    locale.value = 'zh-CN'
    expect(t('welcome.enginesLoaded', { loaded: 2, all: 3 })).toBe('已加载 2 / 3')
  })
})

describe('language', () => {
  it('uses the chosen language, otherwise the first supported one of the browser, otherwise English', () => {
    expect(resolveLanguage('zh-CN', ['en'])).toBe('zh-CN')
    expect(resolveLanguage('en', ['zh-CN'])).toBe('en')
    expect(resolveLanguage('system', ['de', 'zh-Hans-CN', 'en'])).toBe('zh-CN')
    expect(resolveLanguage('system', ['de', 'en-GB', 'zh'])).toBe('en')
    expect(resolveLanguage('system', ['de'])).toBe('en')
    expect(resolveLanguage('system', [])).toBe('en')
  })
})
