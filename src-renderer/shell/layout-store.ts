import { defineStore } from 'pinia'
import { ref } from 'vue'

export const panelTabs = ['events', 'problems', 'jobs'] as const
/** `output` exists only while the cluster runs a user's module. */
export type PanelTab = (typeof panelTabs)[number] | 'output'

/** The state of the bottom panel, which lists events, problems and jobs. */
export const useLayoutStore = defineStore('layout', () => {
  const isPanelOpen = ref(false)
  const panelTab = ref<PanelTab>('events')

  /** Opens the panel on a tab, or closes it if that tab is already showing. */
  function togglePanel(tab: PanelTab = panelTab.value): void {
    isPanelOpen.value = !(isPanelOpen.value && panelTab.value === tab)
    panelTab.value = tab
  }

  return { isPanelOpen, panelTab, togglePanel }
})
