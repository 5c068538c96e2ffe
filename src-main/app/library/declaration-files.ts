import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Plugin } from 'vite'

/**
 * Generates the package's types from the library's entry and the files whose types it exports. TypeScript converts each
 * file on its own, which takes milliseconds, but needs explicit types on all exports.
 */
export function declarationFiles(root: string, entry: string): Plugin {
  return {
    name: 'declaration-files',
    async generateBundle() {
      const { default: ts } = await import('typescript')
      const paths = new Set([entry])
      for (const path of paths) {
        const { outputText, diagnostics = [] } = ts.transpileDeclaration(readFileSync(path, 'utf8'), { fileName: path })
        for (const { messageText } of diagnostics)
          this.error(`${path}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`)
        const declarations = outputText.replace(/ from '([#.][^']+)'/g, (_, name: string) => {
          paths.add(`${name.startsWith('#') ? join(root, 'src-main', name.slice(1)) : join(dirname(path), name)}.ts`)
          return ` from './${basename(name)}.cjs'`
        })
        // Users get `await using` even if their own `lib` lacks it.
        const source = `/// <reference lib="esnext.disposable" />\n${declarations}`
        this.emitFile({ type: 'asset', fileName: `types/${basename(path, '.ts')}.d.cts`, source })
      }
    },
  }
}
