import { describe, expect, it } from 'vitest'
import { normalizeOutput, parseTranscript } from './transcript-format'

const only = (text: string) => {
  const cases = parseTranscript(text)
  expect(cases).toHaveLength(1)
  return cases[0]
}

describe('the format of transcripts', () => {
  it('parses a transcript with directive, input and expected output, between comments and blank lines', () => {
    const cases = parseTranscript('# heading\n\n  brew 1 \n\nbeans\n\nmilk\n----\ncup\n\n# next\nserve\n----\nok\n')
    expect(cases).toEqual([
      { line: 3, command: 'brew', args: [{ key: '1', values: [] }], input: 'beans\n\nmilk', expected: 'cup\n' },
      { line: 12, command: 'serve', args: [], input: '', expected: 'ok\n' },
    ])
  })

  it('parses transcript arguments with no, one and several values', () => {
    expect(only('brew a b=1 c= d=(1,2,  3) e=(x(1,2), y) f=()\n----\n')?.args).toEqual([
      { key: 'a', values: [] },
      { key: 'b', values: ['1'] },
      { key: 'c', values: [''] },
      { key: 'd', values: ['1', '2', '3'] },
      { key: 'e', values: ['x(1,2)', 'y'] },
      { key: 'f', values: [''] },
    ])
  })

  it('joins transcript lines that end with a backslash', () => {
    expect(only('brew \\\n  a=1 \\\n  b\n----\nok\n')?.args.map(({ key }) => key)).toEqual(['a', 'b'])
  })

  it('parses transcript output with blank lines between doubled separators', () => {
    const [first, second] = parseTranscript('brew\n----\n----\ncup\n\n----\ncake\n----\n----\n\nserve\n----\nok\n')
    expect(first?.expected).toBe('cup\n\n----\ncake\n')
    expect(second?.command).toBe('serve')
  })

  it('parses transcript cases without a separator as having no output', () => {
    expect(only('brew\nbeans')).toMatchObject({ input: 'beans', expected: '' })
    expect(only('brew\n----')).toMatchObject({ expected: '' })
    expect(parseTranscript('')).toEqual([])
  })

  it('skips headings in transcripts', () => {
    expect(only('subtest strong\n\nbrew\n----\nok\n')?.command).toBe('brew')
  })

  it.each(['brew =1', 'brew a=(1', 'brew a=(1,(2)'])(
    'refuses the transcript line "%s" and names its number',
    (directive) => {
      expect(() => parseTranscript(`\n${directive}\n----\n`)).toThrowError(/^Line 2 is no directive/)
    },
  )

  it('parses transcripts with LF or CRLF', () => {
    expect(only('brew\r\n----\r\nok\r\n')?.expected).toBe('ok\n')
  })

  it('compares transcript output with a line break at its end', () => {
    expect(['ok', 'ok\n', ''].map(normalizeOutput)).toEqual(['ok\n', 'ok\n', '\n'])
  })
})
