import { execFileSync } from 'node:child_process'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { quoteForPosix, shellJoin, shellQuote } from '#base/strings/shell-words'
import { tokenizeLine } from '#base/strings/split-command-line'
import { needsUnix } from '#test/support/skip'

const textOf = (units: readonly string[]) => fc.string({ unit: fc.constantFrom(...units), maxLength: 8 })
const anyWord = textOf([...Array.from('ab \t\n\r\'"\\$`!#~*?[]{}()<>|&;=%,-é键’\u3000'), '$(echo x)', '~/', '$HOME'])

/** Text without the expansions of a shell, which the splitter leaves out. */
const typedPart = fc.oneof(
  textOf(['a', 'é', '\u3000', 'a#', ' ', '\t', '\\\n', '\\ ', '\\\\', "\\'", '\\"', '\\$', '\\a', '\\;']),
  textOf(Array.from('a \n"\\$#;')).map((text) => `'${text}'`),
  textOf(['a', ' ', '\n', "'", '#', '|', '\\a', '\\\n', '\\\\', '\\"', '\\$', '\\`']).map((text) => `"${text}"`),
)

/** The arguments that a real shell finds in each line. One process reads them all. */
function wordsInSh(lines: readonly string[]): readonly string[][] {
  const show = `show() { for word; do printf '%s\\0' "$word"; done; printf '\\1'; }`
  const input = [show, ...lines.map((line) => `show ${line}\n`)].join('\n')
  const answers = execFileSync('sh', { input, encoding: 'utf8' }).split('\u0001').slice(0, -1)
  return answers.map((answer) => answer.split('\0').slice(0, -1))
}

describe('compared with a real sh', needsUnix('sh'), () => {
  it('quotes any words so that sh reads them back', () => {
    const commands = fc.sample(fc.array(anyWord, { maxLength: 4 }), 2_000)
    expect(wordsInSh(commands.map(shellJoin))).toEqual(commands)
  })

  it('splits any line as sh does', () => {
    const lines = fc.sample(fc.array(typedPart, { maxLength: 6 }), 2_000).map((parts) => parts.join(''))
    const expected = wordsInSh(lines).map((words, at) => ({ line: lines[at], words }))
    expect(lines.map((line) => ({ line, words: tokenizeLine(line).words }))).toEqual(expected)
  })
})

describe('the words of a command line', () => {
  it('reads back any words that it has quoted', () => {
    fc.assert(
      fc.property(fc.array(anyWord), (words) => {
        expect(tokenizeLine(words.map(quoteForPosix).join(' '), { home: '/h' })).toMatchObject({
          words,
          operator: undefined,
        })
      }),
    )
  })

  it('keeps the backslashes of Windows paths on request', () => {
    const { words } = tokenizeLine(String.raw`.\a.exe "C:\my files\" \\host\b`, { keepsBackslashes: true })
    expect(words).toEqual(['.\\a.exe', 'C:\\my files\\', '\\\\host\\b'])
  })

  it('quotes a usual Windows path in a way that cmd understands, too', () => {
    expect(shellQuote(String.raw`C:\my files\a.mjs`)).toBe(String.raw`"C:\my files\a.mjs"`)
  })

  it.each([
    ['a word', 'a'.repeat(12e6), 12e6],
    ['a quotation', `"${'a'.repeat(12e6)}"`, 12e6],
    ['escapes', `"${'abcdefghij\\"'.repeat(1e6)}"`, 11e6],
    ['semicolons and spaces', `${';           '.repeat(1e6)}a`, 1],
  ])('splits 12 MB of %s', (_name, line, length) => {
    expect(tokenizeLine(line).words.map((word) => word.length)).toEqual([length])
  })
})
