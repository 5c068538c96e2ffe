import { describe, expect, it } from 'vitest'
import { text } from '#renderer/locales/text'
import { translateText } from '#renderer/services/messages/translate-text'
import { createTranslator } from '#test/support/translator'

const english = createTranslator('en').global.t
const chinese = createTranslator('zh-CN').global.t

describe('translateText', () => {
  it('translates a text and the texts in it', () => {
    const reason = text('regionErrors.offline', { store: text.node(30001) })
    const refused = text('regionErrors.notNow', { region: 80001, reason })
    expect(translateText(english, refused)).toBe('Region 80001 cannot be changed now: store 30001 is offline.')
    expect(translateText(chinese, refused)).toBe('Region 80001 现在不能更改：Store 30001 已离线。')
  })

  it('separates sentences that follow each other as the language does', () => {
    const reason = [text('regionErrors.continues'), text('advice.later')]
    const refused = text('regionErrors.notReady', { region: 7, reason })
    expect(translateText(english, refused)).toMatch(/continues\. Try again later\.$/)
    expect(translateText(chinese, refused)).toMatch(/执行。请稍后重试。$/)
  })

  it('chooses between singular and plural', () => {
    expect(translateText(english, text('overview.storeCount', { count: 1 }))).toBe('1 store')
    expect(translateText(english, text('overview.storeCount', { count: 3 }))).toBe('3 stores')
  })
})
