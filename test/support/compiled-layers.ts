import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { build, normalizePath } from 'vite'
import type { Plugin, Rolldown } from 'vite'

/** These folders of `src-main` import no others, and need no Vite features. */
const LAYERS = ['base', 'database', 'tools', 'words']

const filesIn = (folder: string) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))

/**
 * Compiles each module of the lower layers to `out/test-modules`, and returns a plugin that makes tests import those files.
 * Otherwise Vite would transform them again for each project, and run them more slowly than Node does.
 *
 * @param root the folder of the repository
 */
export async function compileLayers(root: string): Promise<Plugin> {
  const outDir = join(root, 'out', 'test-modules')
  const sources = LAYERS.flatMap((layer) => filesIn(join(root, 'src-main', layer)))
  const { output } = (await build({
    root,
    configFile: false,
    logLevel: 'error',
    define: { __dirname: 'import.meta.dirname', __filename: 'import.meta.filename' },
    build: {
      ssr: true,
      target: 'node20',
      outDir,
      write: false,
      sourcemap: true,
      rolldownOptions: {
        input: sources.filter((file) => /(?<!\.d)\.[jt]s$/.test(file)),
        treeshake: false,
        output: { preserveModules: true, preserveModulesRoot: root, entryFileNames: '[name].js', keepNames: true },
      },
    },
  })) as Rolldown.RolldownOutput
  const files = new Map(
    output.map((file) => [join(outDir, file.fileName), file.type === 'chunk' ? file.code : file.source]),
  )
  updateFolder(outDir, files)
  return {
    name: 'compiled-layers',
    enforce: 'pre',
    config: () => ({ test: { server: { deps: { external: [/\/out\/test-modules\//] } } } }),
    resolveId(source, importer) {
      if (!source.startsWith('.') || importer === undefined) return undefined
      const path = join(outDir, relative(root, resolve(dirname(importer), source))).replace(/\.[jt]s$/, '')
      const compiled = [`${path}.js`, join(path, 'index.js')].find((file) => files.has(file))
      return compiled && normalizePath(compiled)
    },
  }
}

/** Writes only what has changed, because another run may be loading the files. */
function updateFolder(folder: string, files: ReadonlyMap<string, string | Uint8Array>): void {
  for (const [path, content] of files) {
    if (existsSync(path) && readFileSync(path, 'utf8') === content) continue
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content)
  }
  for (const path of filesIn(folder)) if (!files.has(path)) rmSync(path)
}
