import { describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { interpolate, type Text } from '#locales/text'
import { english, text } from '#renderer/locales/text'

describe('english', () => {
  it('fills in parameters, also with other texts', () => {
    const reason = text('regionErrors.offline', { store: text.node(30001) })
    const refused = text('regionErrors.notNow', { region: 80001, reason })
    expect(english(refused)).toBe('Region 80001 cannot be changed now: store 30001 is offline.')
  })

  it('chooses between singular and plural', () => {
    expect(english(text('overview.storeCount', { count: 1 }))).toBe('1 store')
    expect(english(text('overview.storeCount', { count: 3 }))).toBe('3 stores')
  })
})

describe('interpolate', () => {
  it('keeps a placeholder without a parameter, and one that is part of a value', () => {
    expect(interpolate('{key} is on {store} since {time}', { key: '{store}', store: 2 })).toBe(
      '{store} is on 2 since {time}',
    )
  })

  it('takes a bar as the start of the plural only if there is a count', () => {
    expect(interpolate('a row | {count} rows', { count: 1 })).toBe('a row')
    expect(interpolate('a row | {count} rows', { count: '1,000' })).toBe('1,000 rows')
    expect(interpolate('scan | grep {key}', { key: 'a' })).toBe('scan | grep a')
  })
})

describe('text', () => {
  it('has the parameters that its words name', () => {
    // @ts-expect-error `store` is missing
    text('regionErrors.offline', {})
    // @ts-expect-error there is no such text
    text('regionErrors.absent')
  })
})

describe('an error with a text', () => {
  it('ends with its advice, and keeps both for other languages', () => {
    const error = new SandboxError('NODE_NOT_FOUND', text('regionErrors.noStore', { store: text.node(7) }), {
      advice: text('advice.soon'),
    })
    expect(error.message).toBe('The cluster has no store 7. Try again in a moment.')
    const received = SandboxError.deserialize(structuredClone(error.serialize()))
    expect(received).toMatchObject({ message: error.message, text: error.text, advice: error.advice })
  })

  it('keeps its message if this version does not have the text', () => {
    const text = { id: 'regionErrors.fromTheFuture', parameters: {} } as unknown as Text
    const received = SandboxError.deserialize({ code: 'NODE_NOT_FOUND', message: 'It is away.', details: {}, text })
    expect(received).toMatchObject({ message: 'It is away.', text: undefined })
  })
})
