<script setup lang="ts">
import { useEventListener } from '@vueuse/core'
import { inject, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { SNIFF_BYTES, fileExtensions, fileKind, textOfFile } from '#app/session/common/file-kind'
import type { OpenedItem } from '#app/session/file-opener'
import { checkInputSize } from '#base/input-limits'
import { isTypeScript } from '#base/strings/is-typescript'
import { text } from '#renderer/locales/text'
import { provideCommands } from '../services/commands/command-registry'
import { onWebsite } from '../services/commands/platform'
import { runAction } from '../services/commands/run-command'
import { useApiClient } from '../services/connection/api-client'
import { notice } from '../services/notice'
import { isEngineCode, openedCode } from '../services/opened-code'
import { useSessionStore } from '../services/stores/session-store'
import { useSystemStore } from '../services/stores/system-store'
import { mayDiscardAll } from '../ui/fields/unsaved-input'
import { startHashKey } from './page-router'

/** Opens files that the user chooses or drops on the page, and shows those that the user opens from the desktop. */
const { t } = useI18n()
const client = useApiClient()
const router = useRouter()
const session = useSessionStore()
const system = useSystemStore()
/** Whether a file is being dragged over the page. */
const isDragging = ref(false)
const picker = useTemplateRef('picker')
const endings = [...Object.values(fileExtensions), ...(onWebsite() ? ['.mjs', '.js'] : [])]

provideCommands([
  {
    id: 'file.open',
    title: () => t('openFile.title'),
    group: 'file',
    keys: ['Mod+O'],
    run: () => picker.value?.click(),
  },
])

async function choose(event: Event): Promise<void> {
  const input = event.target as HTMLInputElement
  const [file] = input.files ?? []
  // Reset the input, so that the same file can be selected again.
  if (file !== undefined) await openFile(file).finally(() => (input.value = ''))
}

/** Whether the page should handle a file drag. File inputs and drop zones handle their own. */
const isForPage = ({ target, dataTransfer }: DragEvent) =>
  dataTransfer?.types.includes('Files') === true &&
  !(target instanceof Element && target.closest('input[type=file], [data-drop-zone]'))

// Without this, the browser would leave the page to show the file. It asks with `dragenter` whenever the element
// under the pointer changes, and that can be the last event before the drop.
useEventListener(document, ['dragenter', 'dragover'], (event) => {
  isDragging.value = isForPage(event)
  if (isDragging.value) event.preventDefault()
})
useEventListener(document, 'dragleave', ({ relatedTarget }) => {
  // With a related target, the file has only moved over another element.
  if (!relatedTarget) isDragging.value = false
})
// Catch the file before an editor does, because the editor would paste it into the middle of its code.
useEventListener(document, 'drop', onDrop, { capture: true })

function onDrop(event: DragEvent): void {
  isDragging.value = false
  if (!isForPage(event)) return
  event.preventDefault()
  const [file] = event.dataTransfer?.files ?? []
  if (file !== undefined) void openFile(file)
}

async function openFile(file: File): Promise<void> {
  // Any notice still shown is about an earlier file.
  notice.value = undefined
  // Reading fails if the user has dropped a folder.
  const firstBytes = await file
    .slice(0, SNIFF_BYTES)
    .arrayBuffer()
    .catch(() => new ArrayBuffer())
  const kind = fileKind(new Uint8Array(firstBytes))
  if (kind === undefined) {
    await openCode(file, textOfFile(new Uint8Array(firstBytes)))
    return
  }
  // Opening a saved cluster closes the current one. So does opening a run while the screens show a Lab cluster.
  const replacesCluster = kind === 'savedCluster' || (kind === 'run' && session.remote?.lab !== undefined)
  if (replacesCluster && !(await mayDiscardAll())) return
  await runAction(t('openFile.title'), async () => {
    checkInputSize(kind, file.size, file.name)
    const content = new Uint8Array(await file.arrayBuffer())
    await router.push(await client.files.open.mutate({ name: file.name, content }))
  })
}

/**
 * Opens a file with code. Only the website runs code that a page has read, because it can do no harm there
 * (docs/reference/security.md#files-and-links).
 */
async function openCode({ name, size }: File, code: string): Promise<void> {
  if (size > SNIFF_BYTES || !isEngineCode(code)) {
    reportUnknownFile(name)
  } else if (onWebsite() && !isTypeScript(name)) {
    openedCode.value = code
    await router.push('/workbench')
  } else {
    const command = text.command`dingo-sandbox engine test ${`./${name}`}`
    const reason = [t(onWebsite() ? 'openFile.onlyJavaScript' : 'openFile.isCode', { name }), command]
    notice.value = { kind: 'reason', isProblem: true, title: t('error.known.FILE_UNKNOWN.what'), text: reason }
  }
}

function reportUnknownFile(name: string): void {
  const reason = t('sessionErrors.unknownFile', { name })
  notice.value = { kind: 'reason', isProblem: true, title: t('error.known.FILE_UNKNOWN.what'), text: reason }
}

let lastShownItemId = 0
function showOpenedItem({ itemId, name, address, error }: OpenedItem): void {
  if (itemId <= lastShownItemId) return
  lastShownItemId = itemId
  notice.value = undefined
  if (address !== undefined) void router.push(address)
  else if (error?.code === 'FILE_UNKNOWN') reportUnknownFile(name)
  else if (error !== undefined) notice.value = { kind: 'error', title: name || t('search.link'), error }
}
watch(
  () => system.openedItem,
  (item) => item && showOpenedItem(item),
)
// A URL that already has a route means a reload, which must not navigate to the last opened file again.
const isFreshPage = inject(startHashKey, window.location.hash).length <= 2
watch(
  () => system.info?.openedItem,
  (item, previousItem) => {
    if (item === undefined) return
    if (previousItem === undefined && !isFreshPage) lastShownItemId = Math.max(lastShownItemId, item.itemId)
    else showOpenedItem(item)
  },
)
</script>

<template>
  <input ref="picker" type="file" :accept="endings.join()" :aria-label="t('openFile.title')" hidden @change="choose" />
  <p v-if="isDragging" class="drop stack bold">{{ t('openFile.drop') }}</p>
</template>

<style scoped>
.drop {
  position: fixed;
  inset: var(--space-3);
  z-index: 20;
  place-items: center;
  border: 2px dashed var(--color-accent);
  border-radius: var(--radius-panel);
  background: color-mix(in srgb, var(--color-surface) 85%, transparent);
  font-size: var(--text-large);
  pointer-events: none;
}
</style>
