import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, posix, sep } from 'node:path'
import { describe, expect, it } from 'vitest'
import { projectDirectory } from '../support/capabilities'
import { proseOf, readProjectFile } from './support/documents'

const folders = ['.ci', '.github', 'docs', 'installer', 'proto', 'resources', 'src-main', 'src-renderer', 'test']
const filesIn = (folder: string, recursive: boolean) =>
  readdirSync(join(projectDirectory, folder), { recursive, encoding: 'utf8' })
    .map((name) => posix.join(folder, name.replaceAll(sep, '/')))
    .filter((path) => !/\/(?:generated|node_modules)\//.test(path) && statSync(join(projectDirectory, path)).isFile())
const files = [...filesIn('.', false), ...folders.flatMap((folder) => filesIn(folder, true))]

/** The notes in `recorded/` came with the recordings, and name files beside their source. */
const pages = files.filter((path) => path.endsWith('.md') && !path.includes('/recorded/'))
const sources = files.filter((path) => /\.(?:[cm]?[jt]s|vue|proto|py|go|rs|hpp|cpp|yml|wat)$/.test(path))
const exists = (path: string) => existsSync(join(projectDirectory, path))

/** Returns the anchors that GitHub gives the headings of a page. */
function anchorsOf(page: string): readonly string[] {
  return Array.from(proseOf(page).matchAll(/^#+ (.*)$/gm), ([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/\]\([^)]*\)/g, '')
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}

const leadsNowhere = (path: string, anchor: string | undefined) =>
  !exists(path) || (anchor !== undefined && !(path.endsWith('.md') && anchorsOf(path).includes(anchor)))

/** Returns the links and pictures of a page that stay in the project. */
function linksOf(page: string) {
  return [...proseOf(page).matchAll(/\[((?:`[^`]*`|[^\]`])*)\]\(([^)\s]+)\)/g)]
    .filter(([, , address = '']) => !/^[a-z]+:/.test(address))
    .map(([, text = '', address = '']) => {
      const [file = '', anchor] = decodeURI(address).split('#')
      return { text, address, anchor, path: file === '' ? page : posix.join(posix.dirname(page), file) }
    })
}

/** Returns the identifiers in a name such as `RaftLoop.run()`. Other code, such as a path or a command, has none. */
function identifiersIn(code: string): readonly string[] {
  if (/\.(?:[cm]?[jt]s|vue|proto|md|wat|json)$/.test(code)) return []
  return /^#?\w+(?:\.#?\w+)*(?:\(\))?$/.test(code) ? (code.match(/\w+/g) ?? []) : []
}

const withoutComments = (code: string) => code.replace(/\/\*[^]*?\*\/|^ *\/\/.*/gm, '')
const hasName = (code: string, name: string) =>
  code.includes(name) && new RegExp(`\\b${name}\\b`).test(withoutComments(code))
const spansOf = (page: string) => Array.from(proseOf(page).matchAll(/`([^`]+)`/g), ([, code = '']) => code)

describe('each page', () => {
  it('links only to files and headings that exist', () => {
    for (const page of pages) {
      const broken = linksOf(page).filter(({ path, anchor }) => leadsNowhere(path, anchor))
      expect
        .soft(
          broken.map(({ address }) => address),
          page,
        )
        .toEqual([])
    }
  })

  it('links the name of a function or class to a file that has it', () => {
    for (const page of pages) {
      const wrong = linksOf(page).filter(({ text, path }) => {
        const [, code] = /^`([^`]+)`$/.exec(text) ?? []
        if (code === undefined || !sources.includes(path)) return false
        return identifiersIn(code).some((name) => !hasName(readProjectFile(path), name))
      })
      expect
        .soft(
          wrong.map(({ text, address }) => `${text} in ${address}`),
          page,
        )
        .toEqual([])
    }
  })

  it('names only paths that exist', () => {
    for (const page of pages) {
      const paths = spansOf(page).filter((code) =>
        /^(?:docs|proto|resources|src-main|src-renderer|test)\/[a-z\d./-]*$/.test(code),
      )
      expect
        .soft(
          paths.filter((path) => !exists(path)),
          page,
        )
        .toEqual([])
    }
  })
})

it('lists every page of docs in the index', () => {
  const index = 'docs/README.md'
  const listed = [index, ...linksOf(index).map(({ path }) => path)]
  expect(pages.filter((page) => page.startsWith('docs/') && !listed.includes(page))).toEqual([])
})

it('names only functions, classes and files in the guide that the code has', () => {
  const codes = sources.map(readProjectFile)
  const isKnown = (code: string) =>
    /^[\w./-]+\.(?:ts|vue|wat)$/.test(code)
      ? files.some((path) => `/${path}`.endsWith(`/${code}`))
      : !/[a-z][A-Z]/.test(code) || identifiersIn(code).every((name) => codes.some((source) => hasName(source, name)))
  const guide = pages.filter((page) => page.startsWith('docs/guide/'))
  expect([...new Set(guide.flatMap(spansOf))].filter((code) => !isKnown(code))).toEqual([])
})

it('sends users and readers of the code only to pages and headings that exist', () => {
  const broken = sources.flatMap((source) =>
    [...readProjectFile(source).matchAll(/(?<![\w/])(docs\/[\w/.-]+\.(?:md|html))(?:#([\w-]+))?/g)]
      .filter(([, path = '', anchor]) => leadsNowhere(path, anchor))
      .map(([mention]) => `${source}: ${mention}`),
  )
  expect(broken).toEqual([])
})
