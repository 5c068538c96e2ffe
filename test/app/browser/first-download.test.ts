import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { limitFirstDownload } from '../../../src-main/app/browser/first-download'

/** Checks a page whose worker has this code, beside a file that alone exceeds the limit. */
function checkWorker(source: string): void {
  const { handler } = limitFirstDownload.generateBundle as unknown as { handler(options: object, bundle: object): void }
  const viteMetadata = { importedAssets: ['assets/worker.js'] }
  handler(
    {},
    {
      'assets/index.js': { type: 'chunk', name: 'index', code: '', imports: [], viteMetadata },
      'assets/worker.js': { type: 'asset', source },
      'assets/large.js': { type: 'asset', source: randomBytes(2_000_000) },
    },
  )
}

it('counts the files that the worker imports at its start, but not those that it loads later', () => {
  expect(() => checkWorker('import{a}from"./large.js";')).toThrow('The limit is')
  expect(() => checkWorker('import"./large.js";')).toThrow('The limit is')
  expect(() => checkWorker('const later=()=>import("./large.js");')).not.toThrow()
})
