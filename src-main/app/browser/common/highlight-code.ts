import { typescriptLanguage } from '@codemirror/lang-javascript'
import { highlightCode, tagHighlighter, tags } from '@lezer/highlight'
import type { CodeToken } from './stage-code'

const highlighter = tagHighlighter([
  { tag: tags.keyword, class: 'keyword' },
  { tag: tags.comment, class: 'comment' },
])

/** Splits TypeScript or JavaScript into lines of coloured tokens. Pass `tree` if the source is already parsed. */
export function highlightedLines(source: string, tree = typescriptLanguage.parser.parse(source)): CodeToken[][] {
  const lines: CodeToken[][] = [[]]
  const addText = (text: string, kind: string) =>
    lines.at(-1)?.push(kind === 'keyword' || kind === 'comment' ? [text, kind] : [text])
  highlightCode(source, tree, highlighter, addText, () => lines.push([]))
  return lines
}
