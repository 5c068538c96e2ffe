import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { dingoError, fromErrorMessage, toErrorMessage } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'

const refused = dingoError(Errno.ETASK_LIST_CONFLICT, text('regionErrors.noStore', { store: text.node(7) }), {
  advice: text('advice.soon'),
})
const received = (changes: object = {}) => {
  const message = create(ErrorSchema, { ...toErrorMessage(refused), ...changes })
  return fromErrorMessage(fromBinary(ErrorSchema, toBinary(ErrorSchema, message)))
}

describe('the error of a response', () => {
  it('brings its text and advice to our clients, and the English words to all', () => {
    expect(toErrorMessage(refused).errmsg).toBe('The cluster has no store 7. Try again in a moment.')
    expect(received()).toMatchObject({ message: refused.message, text: refused.text, advice: refused.advice })
  })

  it('keeps the words of DingoDB', () => {
    expect(received({ errmsg: 'Not found region', sandbox: '' })).toMatchObject({
      message: 'Not found region',
      text: undefined,
    })
  })

  it.each([
    ['a text that this version does not know', { id: 'regionErrors.fromTheFuture', parameters: {} }],
    ['an inherited property', { id: 'constructor.name', parameters: {} }],
    ['a missing parameter', { id: 'regionErrors.noStore', parameters: {} }],
    ['a parameter of another type', { id: 'regionErrors.noStore', parameters: { store: { a: 1 } } }],
    ['an enormous parameter', { id: 'regionErrors.noStore', parameters: { store: '7'.repeat(5_000) } }],
    ['no text', 7],
  ])('has only the English words if another machine sends %s', (_, sent) => {
    const error = received({ errmsg: 'Words.', sandbox: JSON.stringify({ text: sent }) })
    expect(error).toMatchObject({ message: 'Words.', text: undefined })
  })

  it.each(['{', 'null', '"'.repeat(100_000)])('has only the English words if the text is not JSON', (sandbox) => {
    expect(received({ errmsg: 'Words.', sandbox })).toMatchObject({ message: 'Words.', text: undefined })
  })
})
