import { computed, ref, shallowRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { pauseWhenHidden, useInView } from '#renderer/ui/in-view'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import { useEngineStore } from './engine-store'
import { parseSearchKey } from './parse-search-key'

/**
 * Looks up a key in a node's engine as the user types, and again when its files change. The URL has the key in hex.
 * @param engineState Returns a value that changes when the key may have moved, or undefined until the engine is read.
 */
export function useKeySearch(
  nodeId: () => number | undefined,
  isStore: () => boolean,
  engineState: () => string | undefined,
) {
  const route = useRoute()
  const router = useRouter()
  const engineStore = useEngineStore()
  const tables = useTablesStore()
  const isInView = useInView()

  const text = ref('')
  /** The key that the URL names. It applies until the user types another. */
  const keyFromUrl = shallowRef<KeyInput>()
  const key = computed(() => keyFromUrl.value ?? parseSearchKey(text.value, tables.tables, isStore()))
  const lookup = computed(() => (engineStore.lookup?.nodeId === nodeId() ? engineStore.lookup : undefined))
  /** The keys that `writeKeyToUrl` has put into the URL. The watcher ignores these changes. */
  const keysWrittenToUrl = new Set<unknown>()

  function type(typedText: string): void {
    keyFromUrl.value = undefined
    text.value = typedText
  }

  function writeKeyToUrl(hex: string | undefined): void {
    // Do not change the URL while another screen is shown.
    if (!isInView.value || route.query['key'] === hex) return
    keysWrittenToUrl.add(hex)
    void router.replace({ query: { ...route.query, key: hex } })
  }

  watch(
    () => route.query['key'],
    (hex) => {
      if (keysWrittenToUrl.delete(hex)) return
      text.value = ''
      const isValid = typeof hex === 'string' && hex !== '' && hexToBytes(hex) !== undefined
      keyFromUrl.value = isValid ? { kind: 'raw', hex } : undefined
    },
    { immediate: true },
  )
  pauseWhenHidden(
    watch(
      [key, nodeId, engineState],
      async ([requestedKey, id, state]) => {
        if (requestedKey === undefined) {
          engineStore.forgetLookup()
          writeKeyToUrl(undefined)
          return
        }
        if (id === undefined || state === undefined) return
        await engineStore.locate(id, requestedKey)
        const locatedKey = lookup.value?.location?.key
        if (key.value !== requestedKey || locatedKey === undefined) return
        if (keyFromUrl.value !== undefined) text.value = locatedKey.text
        writeKeyToUrl(bytesToHex(locatedKey.bytes))
      },
      { immediate: true },
    ),
  )
  return { text, type, lookup, isIncomplete: computed(() => text.value !== '' && key.value === undefined) }
}
