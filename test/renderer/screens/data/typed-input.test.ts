import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { maxKeyLengthOf } from '#database/engine/cluster-limits'
import { MAX_KEY_LENGTH } from '#database/model/key-range'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { parseKey } from '#renderer/parts/tables/key-text'
import { restoreLineBreaks, normalizeLineBreaks } from '#renderer/parts/tables/line-breaks'
import { safeFileName } from '#renderer/screens/data/file-name'
import { formOfValue, withFormat, parseValue, type ValueFormat } from '#renderer/screens/data/values/value-input'
import { guessValueKind } from '#renderer/screens/data/values/value-kind'
import { previewOfValue } from '#renderer/screens/data/values/value-preview'
import { bytesOfInput, switchForm, inputOfBytes, type BytesInput } from '#renderer/ui/fields/typed-bytes'

const utf8 = (text: string) => new TextEncoder().encode(text)

const text = (typed: string): BytesInput => ({ form: 'text', text: typed })
const hex = (typed: string): BytesInput => ({ form: 'hex', text: typed })

describe('typed key', () => {
  it('parses a typed key as text or hex, depending on the format', () => {
    expect(parseKey(text('0x00ff'), 7)).toEqual({ input: { kind: 'table', tableId: 7, text: '0x00ff' } })
    expect(parseKey(hex('0x00ff'), 7)).toEqual({ input: { kind: 'table', tableId: 7, text: { hex: '0x00ff' } } })
    expect(parseKey(hex('0'), 7)).toEqual({ problem: 'notHex' })
    expect(parseKey(text(''), 7)).toEqual({ problem: 'empty' })
  })

  it('refuses half of a surrogate pair in a key or a value', () => {
    expect(parseKey(text('a\ud83d'), undefined)).toEqual({ problem: 'notText' })
    expect(parseValue({ format: 'text', text: '\ude00a' })).toEqual({ problem: 'notText' })
    expect(parseValue({ format: 'text', text: '😀\ufffd' })).toEqual({ bytes: utf8('😀\ufffd') })
  })

  it('accepts keys up to the maximum length of stores', () => {
    expect(MAX_KEY_LENGTH).toBe(maxKeyLengthOf(rawEngineLimits))
    expect(parseKey(text('k'.repeat(maxKeyLengthOf(rawEngineLimits))), undefined).problem).toBeUndefined()
    expect(parseKey(text('k'.repeat(maxKeyLengthOf(rawEngineLimits) + 1)), undefined).problem).toBe('tooLong')
    expect(parseKey(text('k'.repeat(maxKeyLengthOf(rawEngineLimits) - 9)), 7).problem).toBeUndefined()
    expect(parseKey(text('k'.repeat(maxKeyLengthOf(rawEngineLimits) - 8)), 7).problem).toBe('tooLong')
  })
})

describe('input for bytes', () => {
  it('keeps filled-in bytes in both formats', () => {
    fc.assert(
      fc.property(fc.oneof(fc.uint8Array(), fc.string({ unit: 'binary' }).map(utf8)), (bytes) => {
        const filled = inputOfBytes(bytes)
        const typedAgain = { form: filled.form, text: filled.text }
        for (const input of [
          filled,
          typedAgain,
          switchForm(filled, 'hex'),
          switchForm(switchForm(filled, 'hex'), 'text'),
        ]) {
          expect(bytesToHex(bytesOfInput(input) ?? new Uint8Array(0))).toBe(bytesToHex(bytes))
        }
      }),
    )
  })

  it('shows bytes as hex if they cannot be typed', () => {
    expect(inputOfBytes(utf8('0x5290'))).toMatchObject({ form: 'text', text: '0x5290' })
    expect(inputOfBytes(utf8('C:\\new'))).toMatchObject({ form: 'text', text: 'C:\\new' })
    expect(inputOfBytes(utf8('a\nb'))).toMatchObject({ form: 'hex', text: '610a62' })
    expect(inputOfBytes(utf8('a\u200b'))).toMatchObject({ form: 'hex' })
  })

  it('keeps typed characters when the format changes', () => {
    expect(switchForm(text('00ff'), 'hex')).toEqual(hex('00ff'))
  })
})

describe('typed value', () => {
  const value = (format: ValueFormat, text: string) => parseValue({ format, text })

  it('converts a typed value according to its format', () => {
    expect(value('text', '0x00').bytes).toEqual(utf8('0x00'))
    expect(value('hex', '0x00 ff').bytes).toEqual(Uint8Array.of(0, 255))
    expect(value('text', '').bytes).toEqual(new Uint8Array(0))
  })

  it.each([
    ['Ada v5\n', 'text'],
    ['a\r\nb', 'hex'],
    ['', 'text'],
  ] as const)('starts with the present value %j as %s, and keeps its bytes in every format', (typed, format) => {
    const form = formOfValue(utf8(typed))
    expect(form.format).toBe(format)
    expect(parseValue(form).bytes).toEqual(utf8(typed))
    expect(parseValue(withFormat(withFormat(form, 'text'), format)).bytes).toEqual(utf8(typed))
  })

  it('keeps binary data in hex', () => {
    expect(withFormat(formOfValue(Uint8Array.of(0, 255)), 'text')).toMatchObject({ format: 'hex', text: '00ff' })
  })

  it('refuses a typed value that does not match its format', () => {
    expect(value('hex', '0').problem).toBe('notHex')
    expect(value('file', '').problem).toBe('noFile')
    const file = { name: 'large', bytes: new Uint8Array(8 * 1024 * 1024 + 1) }
    expect(parseValue({ format: 'file', text: '', file }).problem).toBe('tooLong')
  })
})

describe('kind of a value', () => {
  it.each([
    ['', true, 'empty'],
    ['{"a":[1]}', true, 'json'],
    ['{"a":[1', false, 'json'],
    ['{not json}', true, 'text'],
    ['你好', true, 'text'],
  ] as const)('%s', (text, isWhole, kind) => {
    expect(guessValueKind(utf8(text), isWhole)).toBe(kind)
  })

  it('distinguishes Protocol Buffers messages from other bytes', () => {
    expect(guessValueKind(Uint8Array.of(0x08, 0x96, 0x01), true)).toBe('protobuf')
    expect(guessValueKind(Uint8Array.of(0, 255, 254), true)).toBe('bytes')
  })

  it('recognizes text even if the last character is cut', () => {
    expect(guessValueKind(utf8('你好').subarray(0, 5), false)).toBe('text')
    expect(previewOfValue(utf8('好'.repeat(100)))).toMatch(/^好+…$/)
  })

  it('shows a preview of a value in one line', () => {
    expect(previewOfValue(utf8('a\n  b'))).toBe('a\\n  b')
    expect(previewOfValue(Uint8Array.of(0, 255))).toBe('\\x00ff')
  })
})

it('names a file after its key, without characters that file systems refuse', () => {
  expect(safeFileName('users/a b:c')).toBe('users-a-b-c.bin')
  expect(safeFileName('../..')).toBe('value.bin')
})

it('keeps an empty line between a CR and an LF, which would be one line break together', () => {
  expect(normalizeLineBreaks(restoreLineBreaks('a\n\n\nb', ['\r', '\n', '\n']))).toBe('a\n\n\nb')
})
