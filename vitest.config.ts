import { join } from 'node:path'
import vue from '@vitejs/plugin-vue'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
// Vite warns about an import without a file extension here.
import { stageCodePlugin } from './src-main/app/browser/collect-stage-code.js'

const slowTests = 'test/**/*.slow.test.ts'
const realTests = 'test/**/*.real.test.ts'

const shared = {
  // A process runs many files, because loading the modules for each takes longer than most tests.
  isolate: false,
  // Generous, because other programs may load the machine.
  testTimeout: 120_000,
  hookTimeout: 120_000,
  // Later runs transform only the files that have changed.
  experimental: { fsModuleCache: true },
  expect: { poll: { timeout: 30_000 } },
}

const inNode = {
  ...shared,
  environment: 'node',
  runner: './test/support/failure-evidence.ts',
  alias: { electron: join(import.meta.dirname, 'test/support/fake-electron.ts') },
} as const

const inPage = {
  ...shared,
  environment: 'happy-dom',
  setupFiles: 'test/renderer/support/clean-page.ts',
  // Loaded by Node, it would get a second copy of Pinia, which has no stores.
  server: { deps: { inline: ['@pinia/colada'] } },
  // Node 25 and later have a `localStorage` of their own, which is undefined and hides that of the page.
  execArgv: 'localStorage' in globalThis ? ['--no-experimental-webstorage'] : [],
}

/** CI gives these tests only the processor time that others leave, so their time limits do nothing but end a hang. */
const deterministic = { testTimeout: 900_000, hookTimeout: 900_000, expect: { poll: { timeout: 300_000 } } }
const refuseRealTime = 'test/support/refuse-real-time.ts'

/** The window's tests are the slowest, so they start first. Otherwise one processor would be idle at the end. */
class WindowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isOfWindow = ({ moduleId }: TestSpecification) => Number(moduleId.includes('/test/window/'))
    return (await super.sort(files)).sort((one, other) => isOfWindow(other) - isOfWindow(one))
  }
}

/**
 * `npm test` runs three projects: `node` without a page, `renderer` with components in a DOM, and `window` with the built
 * program. The other tests are in two lanes: `slow` and `slow-renderer` are deterministic, and `real` runs in real time.
 * `test/run.mjs` builds first.
 */
export default defineConfig({
  test: {
    // One file per processor, of any project.
    maxWorkers: '100%',
    globalSetup: 'test/support/own-user-data.ts',
    sequence: { sequencer: WindowFirst },
    coverage: {
      include: ['src-main/**/*.{ts,mjs,cjs}', 'src-renderer/**/*.{ts,vue}'],
      exclude: ['**/generated/**', '**/*.d.ts'],
      reporter: ['text-summary', 'html'],
      reportsDirectory: 'test-results/coverage',
      reportOnFailure: true,
    },
    projects: [
      {
        test: {
          ...inNode,
          name: 'node',
          // V8 stops optimising regular expressions once a process has many. Some then overflow the stack on long texts.
          execArgv: ['--no-regexp-optimization'],
          include: ['test/**/*.test.ts'],
          exclude: ['test/renderer/**', 'test/window/**', slowTests, realTests],
        },
      },
      {
        plugins: [vue(), stageCodePlugin(import.meta.dirname)],
        test: {
          ...inPage,
          name: 'renderer',
          include: ['test/renderer/**/*.test.ts'],
          exclude: [slowTests],
          // Otherwise each process would load their many small files one by one.
          deps: {
            optimizer: {
              client: { enabled: true, include: ['reka-ui', '@lucide/vue', '@vueuse/core'], exclude: ['vue'] },
            },
          },
        },
      },
      { test: { ...inNode, name: 'window', include: ['test/window/**/*.test.ts'], exclude: [slowTests, realTests] } },
      {
        test: {
          ...inNode,
          ...deterministic,
          name: 'slow',
          setupFiles: refuseRealTime,
          include: [slowTests],
          exclude: ['test/renderer/**'],
        },
      },
      {
        plugins: [vue(), stageCodePlugin(import.meta.dirname)],
        test: {
          ...inPage,
          ...deterministic,
          name: 'slow-renderer',
          setupFiles: [inPage.setupFiles, refuseRealTime],
          include: ['test/renderer/**/*.slow.test.ts'],
        },
      },
      { test: { ...inNode, name: 'real', include: [realTests] } },
    ],
  },
})
