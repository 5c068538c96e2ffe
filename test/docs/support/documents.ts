import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { tokenizeLine } from '#base/strings/split-command-line'
import { projectDirectory } from '#test/support/capabilities'

/** A fenced block of Markdown. */
export interface CodeBlock {
  readonly language: string
  /** The words after the language, such as `example`. Readers do not see them. */
  readonly marks: readonly string[]
  readonly text: string
}

export interface Document {
  /** Relative to the project. */
  readonly path: string
  readonly blocks: readonly CodeBlock[]
  /** The code within sentences and tables. */
  readonly spans: readonly string[]
}

const fenced = /^ *```(.*)\n([^]*?)^ *```$/gm

export const readProjectFile = (path: string): string =>
  readFileSync(join(projectDirectory, path), 'utf8').replaceAll('\r\n', '\n')

/** Returns a page without its blocks of code. */
export const proseOf = (path: string): string => readProjectFile(path).replace(fenced, '')

function readDocument(path: string): Document {
  const markdown = readProjectFile(path)
  const blocks = Array.from(markdown.matchAll(fenced), ([, head = '', text = '']) => {
    const [language = '', ...marks] = head.split(' ')
    return { language, marks, text }
  })
  const spans = Array.from(proseOf(path).matchAll(/`([^`]+)`/g), ([, span = '']) => span)
  return { path, blocks, spans: spans.map((span) => span.replaceAll('\n', ' ')) }
}

const pages = readdirSync(join(projectDirectory, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => name.replaceAll(sep, '/'))

/** All that users and contributors read. */
export const documents = [
  'README.md',
  'README.zh-CN.md',
  'CONTRIBUTING.md',
  ...pages.map((name) => `docs/${name}`),
].map(readDocument)

/** The lines of a document that could be commands, without prompts and without the explanations in a second column. */
export const linesOf = ({ blocks, spans }: Document): readonly string[] =>
  [...blocks.flatMap(({ text }) => text.split('\n')), ...spans]
    .flatMap((line) => line.split(' && '))
    .map((line) => line.replace(/^\s*(?:\$ )?/, '').replace(/ {2}.*/, ''))

/** How documents call the program. */
export const programCall = /^(?:dingo-sandbox|npx \.|npx dingodb-store-sandbox)(?: |$)/

/** Splits a command as a shell does, up to a comment, a redirection or a pipe. */
export function shellWords(line: string): readonly string[] {
  return tokenizeLine(line.replace(/ [<>|&].*/, '')).words
}
