import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { typescriptLanguage } from '@codemirror/lang-javascript'
import type { Plugin } from 'vite'
// Vite loads this file with its configuration, and warns about an import without a file extension.
import { CODE_DIRECTORY, designStatements } from './common/design-statements.js'
import { highlightedLines } from './common/highlight-code.js'
import type { StageCode, StageCodes } from './common/stage-code'

type SyntaxTree = ReturnType<typeof typescriptLanguage.parser.parse>
type SyntaxNode = SyntaxTree['topNode']

const collectors = new Map([
  ['\0virtual:stage-code', collectStageCode],
  ['\0virtual:statement-code', collectStatementCode],
])
/** Matches a stage marker. It must end a line of code, so a comment that only mentions one does not count. */
const STAGE_MARKER = / \/\/ @stage ([\w.: -]+)$/

/** Returns a Vite plugin that provides `virtual:stage-code` and `virtual:statement-code` from the repository at `root`. */
export const stageCodePlugin = (root: string): Plugin => ({
  name: 'stage-code',
  resolveId: (id) => (collectors.has(`\0${id}`) ? `\0${id}` : undefined),
  load(id) {
    const codes = collectors.get(id)?.(root)
    if (codes === undefined) return undefined
    for (const { file } of Object.values(codes)) this.addWatchFile(join(root, file))
    return `export default ${JSON.stringify(codes)}`
  },
})

/** Collects the code around each stage marker in `src-main`. Throws if two lines have the same marker. */
export function collectStageCode(root: string): StageCodes {
  const codes: Record<string, StageCode> = {}
  for (const path of readdirSync(join(root, 'src-main'), { recursive: true, encoding: 'utf8' })) {
    if (!path.endsWith('.ts') || path.endsWith('.d.ts')) continue
    const file = `src-main/${path.replaceAll(sep, '/')}`
    for (const [marker, code] of extractMarkedCode(file, readFileSync(join(root, file), 'utf8'))) {
      const other = codes[marker]
      if (other !== undefined) throw new Error(`Both ${other.file} and ${file} have the marker ${marker}. Remove one.`)
      codes[marker] = code
    }
  }
  return codes
}

/** Collects the declarations that the statements of the design document name. Throws if one does not exist. */
function collectStatementCode(root: string): StageCodes {
  const codes: Record<string, StageCode> = {}
  for (const [name, path] of designStatements.flatMap(({ code }) => Object.entries(code))) {
    const file = `${CODE_DIRECTORY}/${path}`
    const { source, tree, codeOf } = parseSource(file, readFileSync(join(root, file), 'utf8'))
    tree.iterate({
      enter({ node }) {
        if (declarationAround(node) === node && qualifiedNameOf(node, source) === name) codes[name] = codeOf(node)
      },
    })
    if (codes[name] === undefined) throw new Error(`${file} does not declare ${name}. Correct design-statements.ts.`)
  }
  return codes
}

/** Parses a file without its markers. `codeOf` returns a declaration with its docstring, and marks its first line. */
function parseSource(file: string, fileText: string) {
  const plainLines = fileText.split(/\r?\n/).map((line) => line.replace(STAGE_MARKER, ''))
  const source = plainLines.join('\n')
  const tree = typescriptLanguage.parser.parse(source)
  const lines = highlightedLines(source, tree)
  const lineAt = (offset: number) => source.slice(0, offset).split('\n').length

  function codeOf(declaration: SyntaxNode): StageCode {
    const first = lineAt(docstringOrSelf(declaration).from)
    const name = qualifiedNameOf(declaration, source)
    return { file, name, first, line: lineAt(declaration.from), lines: lines.slice(first - 1, lineAt(declaration.to)) }
  }
  return { plainLines, source, tree, codeOf }
}

/** Returns each stage marker of a file with the function that contains it. */
export function extractMarkedCode(
  file: string,
  fileText: string,
): ReadonlyArray<readonly [marker: string, code: StageCode]> {
  if (!fileText.includes(' // @stage ')) return []
  const { plainLines, tree, codeOf } = parseSource(file, fileText)
  return fileText.split(/\r?\n/).flatMap((text, index) => {
    const markers = STAGE_MARKER.exec(text)?.[1]?.split(' ') ?? []
    if (markers.length === 0) return []
    const endOfLine = plainLines.slice(0, index + 1).join('\n').length
    const declaration = declarationAround(tree.resolveInner(endOfLine, -1))
    const code = { ...codeOf(declaration), line: index + 1 }
    return markers.map((marker) => [marker, code] as const)
  })
}

/** Returns the enclosing class member or top-level declaration. A callback alone would lack context. */
function declarationAround(node: SyntaxNode): SyntaxNode {
  const { parent } = node
  return parent === null || parent.name === 'ClassBody' || parent.name === 'Script' ? node : declarationAround(parent)
}

const docstringOrSelf = (node: SyntaxNode): SyntaxNode =>
  node.prevSibling?.name === 'BlockComment' ? node.prevSibling : node

/** Returns a name such as `Storage.engineOf` or `planSplit`. */
function qualifiedNameOf(node: SyntaxNode, source: string): string {
  const declaration = node.name === 'ExportDeclaration' ? (node.lastChild ?? node) : node
  const nameNode =
    declaration.getChild('VariableDefinition') ??
    declaration.getChild('TypeDefinition') ??
    declaration.getChild('PropertyDefinition') ??
    declaration.getChild('PrivatePropertyDefinition')
  const ownName = nameNode === null ? '' : source.slice(nameNode.from, nameNode.to)
  const classNode = node.parent?.name === 'ClassBody' ? node.parent.parent : null
  return classNode === null ? ownName : `${qualifiedNameOf(classNode, source)}.${ownName}`
}
