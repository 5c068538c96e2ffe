import { watchDebounced } from '@vueuse/core'
import { watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter, type LocationQuery } from 'vue-router'
import { runAction } from '#renderer/services/commands/run-command'
import { toApiError } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import { labParameters, runNotInLinkError } from '#tools/lab/common/links'

/** URL updates are debounced, so that dragging the cursor does not cause one per event. */
const URL_DEBOUNCE_MS = 200

/** Returns the Lab's part of a query, without other parameters, such as that of the inspector. */
const labPartOf = (query: LocationQuery): string => JSON.stringify(labParameters.map((name) => query[name]))

/**
 * Opens the run in the URL, and keeps the URL a link to the open run and its cursor.
 * Returns a function that opens a default run if none is open.
 */
export function useLabAddress(): () => Promise<boolean> {
  const { t } = useI18n()
  const router = useRouter()
  const lab = useLabStore()
  const session = useSessionStore()
  const lesson = useLessonStore()
  /** The number of URLs whose runs are still opening. The URL must not be replaced meanwhile. */
  let openingCount = 0

  /** Opens the user's last run in an empty Lab, or else an example with a violation. Lessons open their own. */
  const openDefaultRun = () =>
    runAction(t('screen.lab'), async () => {
      await lab.load()
      const [firstExample] = lab.examples
      if (lab.view?.run !== undefined || lesson.inLab !== undefined || firstExample === undefined) return
      // Fall back to the example if the last run does not open, as when another version of the program saved it.
      if (lab.view?.previous !== undefined && (await runAction(t('screen.lab'), lab.openPrevious))) return
      await lab.openExample(firstExample.exampleId)
    })

  /** Opens the run that a route links to; the previous run stays in the menu. Throws if an API call fails. */
  async function openLinkedRun({ query, fullPath }: typeof router.currentRoute.value): Promise<void> {
    const { run, long, example, event } = query
    // Coming back to the Lab, by menu or by link, stops inspecting the simulated cluster.
    const isInspecting = session.remote?.lab !== undefined
    if ((run ?? long ?? example) !== undefined) {
      if (!isInspecting || (await mayDiscardAll())) await lab.openText(`#${fullPath}`)
      return
    }
    if (isInspecting) await runAction(t('screen.lab'), lab.leave)
    if (event !== undefined) throw runNotInLinkError()
  }

  const canWriteUrl = () => router.currentRoute.value.name === 'lab' && openingCount === 0
  // If the connection is lost, which the page reports anyway, the last URL stays.
  const { load: writeUrl } = useCustomQuery(
    ['lab.address'],
    async () => (canWriteUrl() && lab.view?.run !== undefined ? lab.address() : undefined),
    {
      isManual: true,
      outlastsCluster: true,
      onData: (address) => address && canWriteUrl() && void showAddress(address),
    },
  )

  async function showAddress(address: string): Promise<void> {
    const { query } = router.resolve(address)
    lab.isTooLong = query['long'] !== undefined
    lab.writtenAddress = labPartOf(query)
    const { inspect } = router.currentRoute.value.query
    await router.replace({ query: { ...query, ...(inspect !== undefined && { inspect }) } })
  }

  watch(
    router.currentRoute,
    async (route) => {
      if (route.name === 'lab' && labPartOf(route.query) === lab.writtenAddress) return
      lab.writtenAddress = undefined
      if (route.name !== 'lab') return
      openingCount += 1
      const error = await openLinkedRun(route).then(() => undefined, toApiError)
      await openDefaultRun()
      if (error !== undefined) {
        // A newly opened run clears the error, so wait for the fallback run before setting it.
        await lab.load()
        lab.linkError = error
      }
      openingCount -= 1
      await writeUrl()
    },
    { immediate: true },
  )
  watchDebounced(
    () => JSON.stringify([lab.view?.runId, lab.linkPosition, lab.branches.map(({ name, state }) => [name, state])]),
    writeUrl,
    { debounce: URL_DEBOUNCE_MS },
  )
  return openDefaultRun
}
