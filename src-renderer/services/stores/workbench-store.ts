import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import type { WorkbenchView } from '#app/session/workbench/workbench-view'
import type { FileSystem } from '#base/env/common/file-systems'
import { mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import { onWebsite } from '../commands/platform'
import { useApiClient } from '../connection/api-client'
import { useApiQuery } from '../connection/queries'
import { CrashMark } from '../crash-mark'

/** The state of the Workbench: the raw engine under test, its results, and the actions on it. */
export const useWorkbenchStore = defineStore('workbench', () => {
  const client = useApiClient()
  /** The server's state of the Workbench, or undefined until it is loaded. */
  const { data: view, error, load } = useApiQuery('workbench.get', { isManual: true, outlastsCluster: true })
  const crashMark = new CrashMark('engine')

  /** Only the website runs the user's code in the page, which the code can then crash. */
  function isTestingInPage(): boolean {
    const { engine, isDeferred, error: testError, runs = [] } = view.value ?? {}
    return (
      onWebsite() &&
      engine?.kind === 'example' &&
      isDeferred !== true &&
      testError === undefined &&
      runs.some(({ state }) => state !== 'ended')
    )
  }
  watch(
    isTestingInPage,
    (isTesting, _before, onCleanup) => {
      if (isTesting) onCleanup(crashMark.set())
    },
    { flush: 'sync' },
  )

  const chosenEngineId = ref<string>()
  /** The chosen example engine, if it runs only after the user confirms, because its last test may have crashed the tab. */
  const withheldEngine = computed(() => {
    const chosenEngine = view.value?.engines.find(({ engineId }) => engineId === chosenEngineId.value)
    return crashMark.hasCrashed.value && chosenEngine?.kind === 'example' ? chosenEngine : undefined
  })

  async function choose(engineId: string): Promise<void> {
    chosenEngineId.value = engineId
    if (withheldEngine.value === undefined) await client.workbench.choose.mutate({ engineId })
  }

  async function testWithheld(): Promise<void> {
    if (withheldEngine.value !== undefined)
      await client.workbench.choose.mutate({ engineId: withheldEngine.value.engineId })
  }

  async function changeExample(code?: string): Promise<void> {
    await client.workbench.changeExample.mutate({ code })
    await testWithheld()
  }

  function receive(newView: WorkbenchView): void {
    view.value = newView
  }

  return {
    view,
    error,
    receive,
    load,
    withheldEngine,
    /** Chooses the engine to test. Like the actions below, it throws if the API call fails. */
    choose,
    testWithheld,
    chooseFile: () => client.workbench.chooseFile.mutate(),
    openCode: (line: number) => client.workbench.openCode.mutate({ line }),
    /** Reads the example's code, which is possible only in a browser tab. */
    exampleCode: () => client.workbench.exampleCode.query(),
    changeExample,
    runFile: (engineId: string) => client.workbench.runFile.mutate({ engineId }),
    stopFile: () => client.workbench.stopFile.mutate(),
    chooseFileSystem: (fileSystem: FileSystem) => client.workbench.chooseFileSystem.mutate({ fileSystem }),
    allowAccess: (stopped: 'tests' | 'file', scope: 'path' | 'all') =>
      client.workbench.allowAccess.mutate({ stopped, scope }),
    startBench: () => client.workbench.startBench.mutate(),
    stopBench: () => client.workbench.stopBench.mutate(),
    testAll: () => client.workbench.testAll.mutate(),
    stopTesting: () => client.workbench.stopTesting.mutate(),
    testAgain: () => client.workbench.testAgain.mutate(),
    /** Starts a cluster on an engine. Returns false if the user chooses to keep unsaved input instead. */
    startCluster: async (engineId: string, on: 'one-store' | 'all-nodes'): Promise<boolean> => {
      if (!(await mayDiscardAll())) return false
      await client.workbench.startCluster.mutate({ engineId, on })
      return true
    },
  }
})
