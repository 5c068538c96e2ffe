import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import vue from '@vitejs/plugin-vue'
import { defineConfig } from 'electron-vite'
import type { Plugin } from 'vite'
import { contentSecurityPolicy } from './src-main/app/api/security-headers'
import { stageCodePlugin } from './src-main/app/browser/collect-stage-code'
import { WEBSITE_URL } from './src-main/app/browser/common/website'
import { compileDocuments } from './src-main/app/browser/compile-documents'
import { addLinkPreview } from './src-main/app/browser/link-preview'
import { replaceNodeModules } from './src-main/app/browser/node/replace-node-modules'
import { BUILD_INPUTS } from './src-main/app/launcher/build.mjs'
import { builtCommit } from './src-main/app/launcher/built-commit.mjs'
import { declarationFiles } from './src-main/app/library/declaration-files'

const root = import.meta.dirname
const at = (...parts: string[]) => resolve(root, ...parts)

/** Such as `github:OWNER/NAME`. The workflows for releases and for the website add it. */
const { repository } = JSON.parse(readFileSync(at('package.json'), 'utf8')) as { readonly repository?: string }
const repositoryUrl = repository?.replace('github:', 'https://github.com/')
// npm may rewrite the lock file in its clone of a git URL.
const sources = BUILD_INPUTS.filter((input) => input !== 'package-lock.json')
const define = {
  BUILT_REPOSITORY_URL: JSON.stringify(repositoryUrl ?? null),
  BUILT_COMMIT: JSON.stringify(builtCommit(root, sources) ?? null),
}

/** Of the bundled packages. */
const license = { fileName: 'third-party-licenses.md' }

/** File servers send no headers. Browsers accept `frame-ancestors` only there. */
const policyInPage: Plugin = {
  name: 'policy-in-page',
  apply: 'build',
  transformIndexHtml: () => [
    {
      tag: 'meta',
      attrs: {
        'http-equiv': 'content-security-policy',
        content: contentSecurityPolicy.replace(/frame-ancestors [^;]*; /, ''),
      },
      injectTo: 'head-prepend',
    },
  ],
}

/**
 * The main process is bundled to CommonJS. Native packages and those that read their own files stay outside.
 * gRPC and Protocol Buffers are bundled: each node's thread loads them, and hundreds of small files made up most of
 * its start time.
 */
export default defineConfig({
  main: {
    define,
    plugins: [declarationFiles(root, at('src-main/app/library/library.ts'))],
    build: {
      outDir: at('out/main'),
      license,
      target: 'node20.19',
      sourcemap: true,
      // gRPC imports the loader but never calls it here.
      externalizeDeps: { exclude: ['@grpc/grpc-js'], include: ['@grpc/proto-loader'] },
      rolldownOptions: {
        input: {
          electron: at('src-main/app/electron/main.ts'),
          headless: at('src-main/app/server/main.ts'),
          'node-worker': at('src-main/database/cluster/node/containers/worker-entry.ts'),
          'node-process': at('src-main/database/cluster/node/containers/process-entry.ts'),
          'lab-worker': at('src-main/tools/lab/lab-worker.ts'),
          'engine-process': at('src-main/tools/workbench/process/engine-process.ts'),
          'typescript-hooks': at('src-main/base/env/real/user-modules/typescript-hooks.ts'),
          'counter-hooks': at('src-main/base/env/real/user-modules/counter-hooks.ts'),
          library: at('src-main/app/library/library.ts'),
          'library-worker': at('src-main/app/library/library-worker.ts'),
          'simulate-worker': at('src-main/app/library/simulate-worker.ts'),
          'dingo-sandbox': at('src-main/app/cli/main.ts'),
        },
        output: {
          format: 'cjs',
          // Electron 41 sometimes crashes on a file that begins with `require(` (nodejs/merve#41).
          postBanner: '\n',
          entryFileNames: '[name].cjs',
          // Beside the entries, so that `__dirname` is the same in every module.
          chunkFileNames: '[name]-[hash].cjs',
          comments: { jsdoc: false },
        },
      },
    },
  },
  preload: {
    build: {
      outDir: at('out/preload'),
      target: 'node20.19',
      // A sandboxed preload script can only `require` electron.
      externalizeDeps: false,
      rolldownOptions: {
        input: { preload: at('src-main/app/electron/preload/preload.ts') },
        output: { format: 'cjs', entryFileNames: '[name].cjs' },
      },
    },
  },
  renderer: {
    root: at('src-renderer'),
    define,
    build: {
      outDir: at('out/renderer'),
      license,
      // The page also runs in ordinary browsers, not only in Electron.
      target: 'es2023',
      sourcemap: true,
      minify: true,
      // The content security policy forbids `data:` URLs.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      rolldownOptions: { input: { index: at('src-renderer/index.html') } },
    },
    plugins: [
      compileDocuments(root, repositoryUrl),
      vue({ include: /\.(?:vue|md)$/ }),
      stageCodePlugin(root),
      policyInPage,
      addLinkPreview(at('resources/screenshots/preview.png'), WEBSITE_URL ?? process.env['WEBSITE_URL']),
    ],
    worker: {
      format: 'es',
      plugins: () => [replaceNodeModules()],
      rolldownOptions: {
        output: {
          // All that a worker needs at its start stays in its own file, which saves a round trip.
          codeSplitting: { groups: [{ name: 'start', tags: ['$initial'] }] },
        },
      },
    },
  },
})
