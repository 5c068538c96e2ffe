import { describe, expect, it } from 'vitest'
import { errorMessage, SandboxError } from '#base/errors/sandbox-error'
import { ownNodeNames } from '#database/model/node-names'
import { hiddenKeys, interpolate, readSentences, render, type Text } from '#locales/text'
import { english, text } from '#renderer/locales/text'
import { messages } from '#test/support/translator'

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
    // @ts-expect-error `store` is a node
    text('regionErrors.offline', { store: 20_001 })
    // @ts-expect-error `key` is the user's data
    text('requestErrors.keyLocked', { key: 'r/9/ada' })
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

describe('typed parameters', () => {
  const key = Uint8Array.of(0x72, 0, 0, 0, 0, 0, 0, 0, 9, ...new TextEncoder().encode('ada'))
  const content = [
    text('requestErrors.lastError', { reason: text('requestErrors.keyLocked', { key: text.key(key) }) }),
    text.list([text.key('people/ada'), text.time(0)]),
    text.command`dingo-sandbox lock resolve --hex ${key} --on ${text.node(20_002)}`,
    text.inline`(${text.key(key)})`,
    text('advice.compareRows', { region: 7 }),
  ]

  it('are rendered for each reader, also after they have crossed a process', () => {
    const received = readSentences(JSON.parse(JSON.stringify(content))) ?? []
    expect(received).toEqual(content)
    expect(english(received)).toContain(
      'people/ada and 1970-01-01 00:00:00 UTC dingo-sandbox lock resolve --hex 720000000000000009616461 --on 20002 (r/9/ada)',
    )
    expect(render(received, { nodes: ownNodeNames, program: 'npx .' })).toMatch(
      /npx \. lock resolve --hex \w+ --on S2 .*"npx \. region compare 7 --rows"/,
    )
  })

  it('hide a key wherever it is, in every form', () => {
    const shown = render(content, hiddenKeys)
    expect(shown).not.toMatch(/ada|616461/)
    expect(shown).toContain('--hex KEY')
  })

  it('leave the words of a user or of another program as they are', () => {
    const reason = 'store 20002 has r/9/ada: dingo-sandbox doctor `dingo-sandbox status` {store}'
    const quoting = text('conditions.reason', { store: text.node(20_001), reason })
    expect(render(quoting, { nodes: ownNodeNames, program: 'npx .' })).toBe(`S1 reports: “${reason}”.`)
  })

  it('name a node that an earlier release has stored as a number', () => {
    const stored = {
      message: 'Store 20002 has lost the new replica.',
      text: { id: 'regionErrors.newReplicaLost', parameters: { store: 20_002 } },
    } as const
    expect(errorMessage(stored, { nodes: ownNodeNames })).toBe('S2 has lost the new replica.')
  })
})

describe('the catalogues', () => {
  const messagesIn = (node: unknown, id = ''): ReadonlyArray<readonly [id: string, message: string]> =>
    typeof node === 'string'
      ? [[id, node]]
      : Object.entries(node as object).flatMap(([key, each]) => messagesIn(each, `${id}.${key}`))
  const idsWith = (pattern: RegExp) =>
    messagesIn(messages).flatMap(([id, message]) => (pattern.test(message.replace(/`[^`]*`/g, '')) ? id : []))

  it('have the noun of each node inside its placeholder, so that the compiler asks for text.node', () => {
    // These have a name, or the id of a node in a cluster that is not open.
    const exceptions = /\.(argumentErrors|connect|storage|stores)\./
    const ids = idsWith(/(?:(?<![\w-])(?:store|node|coordinator)s?|节点) \{/i)
    expect(ids.filter((id) => !exceptions.test(id))).toEqual([])
  })

  it('have each command in backticks', () => {
    expect(idsWith(/(?:dingo-sandbox|dingodb_cli|npm|npx|sudo) [a-z-]/i)).toEqual([])
  })
})
