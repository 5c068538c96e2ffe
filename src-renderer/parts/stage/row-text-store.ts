import { defineStore } from 'pinia'
import { shallowReactive, watch } from 'vue'
import { hexToBytes } from '../../../src-main/base/bytes/hex'
import { useApiClient } from '../../services/connection/api-client'
import { useSessionStore } from '../../services/stores/session-store'

const MOST_TEXTS = 100

/** The values in traced requests, as users know them. Traces have binary ones in hex, such as rows with columns. */
export const useRowTextStore = defineStore('row-text', () => {
  const { keyspace } = useApiClient()
  const session = useSessionStore()
  const texts = shallowReactive(new Map<string, string>())
  const asked = new Set<string>()

  const bytesOf = (traced: string | undefined) => (traced?.startsWith('\\x') === true ? hexToBytes(traced) : undefined)

  async function load(id: string, key: Uint8Array, value: Uint8Array): Promise<void> {
    if (asked.size >= MOST_TEXTS) clear()
    asked.add(id)
    // Without an answer, the bytes are shown.
    const text = await keyspace.rowText.query({ key, value }).catch(() => undefined)
    if (text !== undefined && asked.has(id)) texts.set(id, text)
  }

  /** Returns a row's columns as soon as they are known, such as `Ada, 36`, and otherwise `value`. */
  function textOf(key: string | undefined, value: string): string {
    const keyBytes = bytesOf(key)
    const valueBytes = bytesOf(value)
    if (keyBytes === undefined || valueBytes === undefined) return value
    const id = `${key ?? ''} ${value}`
    if (!asked.has(id)) void load(id, keyBytes, valueBytes)
    return texts.get(id) ?? value
  }

  function clear(): void {
    asked.clear()
    texts.clear()
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  return { textOf }
})
