import { expect, it } from 'vitest'
import { documents, readProjectFile } from './support/documents'

const escaped = (line: string) => line.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
const linesIn = (text: string) => text.split('\n').flatMap((line) => line.trim() || [])

/** Returns whether the source has these lines in a row. Indentation is ignored, and `// ...` matches any lines. */
function isExcerptOf(source: string, excerpt: string): boolean {
  const pattern = linesIn(excerpt).map((line) => (line === '// ...' ? '(?:.*\\n)*?' : `${escaped(line)}\\n`))
  return new RegExp(`^${pattern.join('')}`, 'm').test(`${linesIn(source).join('\n')}\n`)
}

it.each([
  ['b(1)\nc', true],
  ['a\n// ...\nc', true],
  ['a\nc', false],
  ['c\n// ...\na', false],
  ['(1)', false],
])('takes %j for an excerpt only if its lines are whole and in order', (excerpt, expected) => {
  expect(isExcerptOf('a\n  b(1)\n\nc', excerpt)).toBe(expected)
})

it('quotes code that is marked from=PATH as that file has it', () => {
  const wrong = documents.flatMap(({ path, blocks }) =>
    blocks.flatMap(({ marks, text }) => {
      const source = marks.find((mark) => mark.startsWith('from='))?.slice('from='.length)
      return source === undefined || isExcerptOf(readProjectFile(source), text) ? [] : [{ path, source, text }]
    }),
  )
  expect(wrong).toEqual([])
})
