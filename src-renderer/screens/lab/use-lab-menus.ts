import { computed, provide } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { RunTitle } from '#app/session/lab/lab-state'
import { openScreenKey } from '#renderer/parts/diagram/open-screen'
import { runAction } from '#renderer/services/commands/run-command'
import { useLabStore } from '#renderer/services/stores/lab-store'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'

const plantedBugs = ['early-answers', 'early-results', 'long-leases', 'double-writes'] as const

/** Provides the Lab's menus and the open run's title. `openText` asks the user for the text of a run. */
export function useLabMenus(openText: () => void) {
  const { t, locale } = useI18n()
  const router = useRouter()
  const lab = useLabStore()

  const localize = (text: RunTitle | undefined) => text?.[locale.value === 'zh-CN' ? 'zh' : 'en']
  const title = computed(
    () => localize(lab.view?.title) ?? t(lab.view?.isFinding === true ? 'lab.finding' : 'lab.ownRun'),
  )
  const runItems = computed<readonly MenuItem[]>(() => [
    ...lab.examples.map((example) => ({
      id: example.exampleId,
      label: localize(example.title) ?? '',
      run: () => void runAction(t('screen.lab'), () => lab.openExample(example.exampleId)),
    })),
    ...(lab.view?.previous === undefined
      ? []
      : [
          {
            id: 'previous',
            label: t('lab.previous', { title: localize(lab.view.previous) || t('lab.ownRun') }),
            separated: true,
            run: () => void runAction(t('screen.lab'), lab.openPrevious),
          },
        ]),
    { id: 'text', label: `${t('lab.openText')} …`, separated: true, run: openText },
    { id: 'save', label: t('lab.save'), run: () => void runAction(t('lab.save'), lab.save) },
  ])
  // Navigate first: the Lab screen would leave the simulated cluster again.
  const inspect = (address: string) =>
    void router.push(address).then(() => runAction(t('lab.look'), lab.inspectAtCursor))
  provide(openScreenKey, inspect)
  const inspectItems = computed<readonly MenuItem[]>(() =>
    (['data', 'regions', 'stores'] as const).map((name) => ({
      id: name,
      label: t(`screen.${name}`),
      run: () => inspect(`/${name}`),
    })),
  )
  const searchItem = (id: string, label: string, bug?: (typeof plantedBugs)[number]): MenuItem => ({
    id,
    label,
    separated: id === plantedBugs[0],
    run: () => void runAction(t('lab.search'), () => lab.search(bug)),
  })
  const searchItems = computed<readonly MenuItem[]>(() => [
    searchItem('none', t('lab.searchAsIs')),
    ...plantedBugs.map((bug) => searchItem(bug, t('lab.searchPlanted', { bug: t(`lab.bug.${bug}`) }), bug)),
  ])
  /** Returns a region's label. `table` is empty if the table of an old region is unknown. */
  const regionLabel = (table: string, region: number) =>
    t(table === '' ? 'lab.unnamedRegion' : 'lab.region', { table, region })
  const regionItems = computed<readonly MenuItem[]>(() =>
    (lab.recording?.regions ?? []).map(({ regionId, tableName }) => ({
      id: String(regionId),
      label: regionLabel(tableName, regionId),
      run: () => {
        lab.showRegion(regionId)
      },
    })),
  )
  return { title, runItems, inspectItems, searchItems, regionItems, regionLabel }
}
