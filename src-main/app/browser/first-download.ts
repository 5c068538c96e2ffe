import { posix } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Plugin } from 'vite'

/** The limit of the first download, after gzip. The aim is 1 MB. */
const MOST_BYTES = 1_200_000
/** All that they import is loaded with them, also the file of the worker. */
const starts = ['index.html', 'index', 'open-page', 'LearnScreen']

/** The bundle has the files of a worker as assets, for which it lists no imports. */
function importsOfWorker(fileName: string, source: string | Uint8Array): readonly string[] {
  if (!fileName.endsWith('.js')) return []
  const statements = Buffer.from(source)
    .toString()
    .matchAll(/\b(?:from|import) ?"(\.\/[^"]+)"/g)
  return Array.from(statements, ([, path = '']) => posix.join(fileName, '..', path))
}

/** Fails the build if a first visit of the website downloads too much. */
export const limitFirstDownload: Plugin = {
  name: 'limit-first-download',
  apply: 'build',
  generateBundle: {
    order: 'post',
    handler(_options, bundle) {
      const loaded = new Set<string>()
      let bytes = 0
      const load = (fileName: string): void => {
        const file = bundle[fileName]
        if (file === undefined || loaded.has(fileName)) return
        loaded.add(fileName)
        bytes += gzipSync(file.type === 'chunk' ? file.code : file.source).length
        if (file.type === 'asset') {
          for (const each of importsOfWorker(fileName, file.source)) load(each)
          return
        }
        const { importedCss = [], importedAssets = [] } = file.viteMetadata ?? {}
        for (const each of [...file.imports, ...importedCss, ...importedAssets]) load(each)
      }
      for (const [fileName, file] of Object.entries(bundle)) {
        if (starts.includes(file.type === 'chunk' ? file.name : fileName)) load(fileName)
      }
      const size = `A first visit of the website downloads ${String(Math.round(bytes / 1000))} kB.`
      if (bytes > MOST_BYTES) throw new Error(`${size} The limit is ${String(MOST_BYTES / 1000)} kB.`)
      // eslint-disable-next-line no-console -- the build prints sizes, too
      console.log(size)
    },
  },
}
