import { describe, expect, test } from 'vitest'
import { assert } from '#base/errors/assert'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { english, text } from '#locales/database/text'

describe('SandboxError', () => {
  test('gives each advice once, however deep its causes are', () => {
    const advice = text('advice.readKey')
    const quote = ({ fullText }: SandboxError) => text('requestErrors.lastError', { reason: fullText })
    const inner = new SandboxError('DISK_FULL', text('requestErrors.emptyKey'), { advice })
    const onlyMessage = new SandboxError('DISK_FULL', inner.message)
    const retry = new SandboxError('DISK_FULL', text('requestErrors.emptyKey'), { advice: text('advice.soon') })
    for (const cause of [inner, onlyMessage, retry]) {
      const outer = new SandboxError('CLIENT_OUTCOME_UNKNOWN', [quote(cause)], { advice })
      expect(outer.message).toBe(
        'Last error: The key is empty. Read the key, but a delayed write can still arrive after that read.',
      )
      expect(english(outer.text ?? '')).toBe('Last error: The key is empty.')
    }
    expect(new SandboxError('INTERNAL', [quote(inner), quote(inner)]).message.match(/Read the key/g)).toHaveLength(1)
    const other = new SandboxError('INTERNAL', quote(inner), { advice: text('advice.checkCluster') })
    expect(other.message).toMatch(/Read the key, but .* after that read\. Check the cluster\.$/)
  })

  test('has a code, message, details and cause', () => {
    const cause = new Error('EIO')
    const error = new SandboxError('DISK_IO', 'Reading /a failed.', { details: { path: '/a', position: 7n }, cause })
    expect(error).toBeInstanceOf(Error)
    expect(error).toMatchObject({ name: 'SandboxError', code: 'DISK_IO', message: 'Reading /a failed.', cause })
    expect(error.details).toEqual({ path: '/a', position: 7n })
  })

  test('can be distinguished from other errors and by its code', () => {
    const error = new SandboxError('DISK_FULL', 'No space is left.')
    expect(SandboxError.is(error)).toBe(true)
    expect(SandboxError.is(error, 'DISK_FULL')).toBe(true)
    expect(SandboxError.is(error, 'DISK_IO')).toBe(false)
    expect(SandboxError.is(new Error('DISK_FULL'))).toBe(false)
  })

  test('wraps other errors as its cause', () => {
    const thrown = new TypeError('x is not a function')
    expect(SandboxError.from(thrown)).toMatchObject({ code: 'INTERNAL', message: 'x is not a function', cause: thrown })
    expect(SandboxError.from('a text', 'ENGINE_IO')).toMatchObject({ code: 'ENGINE_IO', message: 'a text' })
    const ours = new SandboxError('CANCELLED', 'Given up.')
    expect(SandboxError.from(ours, 'ENGINE_IO')).toBe(ours)
  })

  test('can be serialized and deserialized', () => {
    const error = new SandboxError('ENGINE_LOCKED', 'In use.', {
      details: { holder: [1, 'two', null] },
      cause: new Error('inner'),
    })
    const data = structuredClone(error.serialize())
    expect(Object.keys(data).sort()).toEqual(['code', 'details', 'message'])
    expect(SandboxError.deserialize(data)).toMatchObject({
      code: 'ENGINE_LOCKED',
      message: 'In use.',
      details: error.details,
    })
  })

  test('deserializes a code of a newer version as INTERNAL, and keeps it in the details', () => {
    const data = { code: 'FROM_THE_FUTURE', message: 'What?', details: { a: 1 } } as unknown as SerializedSandboxError
    expect(SandboxError.deserialize(data)).toMatchObject({
      code: 'INTERNAL',
      details: { a: 1, unknownCode: 'FROM_THE_FUTURE' },
    })
    const inherited = { ...data, code: 'toString' } as unknown as SerializedSandboxError
    expect(SandboxError.deserialize(inherited).code).toBe('INTERNAL')
  })
})

test('throws the broken invariant with its details', () => {
  assert(true, 'never thrown')
  expect(() => {
    assert(false, 'applied <= committed', { applied: 3, committed: 2 })
  }).toThrow(expect.objectContaining({ code: 'INTERNAL', details: { applied: 3, committed: 2 } }))
})
