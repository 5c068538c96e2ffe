<script setup lang="ts">
// Shows one input or output of a stage, in readable form, or on request as bytes.

import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '#base/bytes/hex'
import type { StageDatum } from '#database/tracing/stage-event'
import CopyButton from '#renderer/ui/CopyButton.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatBytes, formatCount } from '#renderer/ui/format'
import HexView from '#renderer/ui/values/HexView.vue'
import { parseJsonTree, type JsonNode } from '#renderer/ui/values/json-tree'
import ChangedTree from './ChangedTree.vue'
import { findKeyMarks } from './key-marks'

const { datum, readableJson, tracedKey } = defineProps<{
  datum: StageDatum
  /** The datum with its keys and values as text, or undefined if it has only bytes. */
  readableJson: string | undefined
  tracedKey: Uint8Array | undefined
  /** The earlier data against which changes are marked. If it is empty, nothing is marked. */
  before: readonly JsonNode[]
}>()

const { t, locale } = useI18n()
const wanted = ref<'tree' | 'bytes'>('tree')
const json = computed(() => (wanted.value === 'tree' ? readableJson : datum.json))
const tree = computed(() => (json.value === undefined ? undefined : parseJsonTree(json.value)))
const hasTree = computed(() => readableJson !== undefined)
const hasBytes = computed(() => datum.bytes.length > 0)
const shown = computed(() => (wanted.value === 'tree' && hasTree.value ? 'tree' : hasBytes.value ? 'bytes' : 'tree'))
const options = computed(() => [
  { value: 'tree' as const, label: t('tracing.datum.text') },
  { value: 'bytes' as const, label: t('tracing.datum.bytes') },
])
const keyMarks = computed(() => findKeyMarks(datum.bytes, tracedKey))
const shortTypeName = computed(() => datum.type.split('.').at(-1) ?? datum.type)
const isScalar = computed(() => tree.value === undefined || tree.value.children === undefined)
const text = computed(() => (shown.value === 'tree' ? (json.value ?? '') : bytesToHex(datum.bytes)))
</script>

<template>
  <article class="datum" data-bytes>
    <header class="row wrap">
      <strong>{{ datum.name }}</strong>
      <code v-if="shortTypeName !== datum.name" class="small quiet" :title="datum.type">{{ shortTypeName }}</code>
      <span v-if="datum.length > 0" class="quiet small">{{ formatBytes(datum.length, locale) }}</span>
      <span v-if="keyMarks.length > 0" class="key">{{ t('tracing.datum.hasKey') }}</span>
      <span class="tools row at-end">
        <SegmentedControl
          v-if="hasTree && (hasBytes || readableJson !== datum.json)"
          v-model="wanted"
          :label="t('tracing.datum.showAs', { name: datum.name })"
          :options
        />
        <CopyButton :text :label="t('action.copy')" :done-label="t('action.copied')" :description="datum.name" />
      </span>
    </header>
    <template v-if="shown === 'bytes'">
      <p v-if="datum.bytes.length < datum.length" class="quiet cut small py-1">
        {{
          t('tracing.datum.cut', {
            shown: formatCount(datum.bytes.length, locale),
            all: formatCount(datum.length, locale),
          })
        }}
      </p>
      <HexView
        class="hex"
        :bytes="datum.bytes"
        :parts="keyMarks"
        :label="t('tracing.datum.bytesOf', { name: datum.name })"
        :max-rows="10"
      />
    </template>
    <pre v-else-if="isScalar" class="mono scroll small breaks copyable" tabindex="0" :aria-label="datum.name">{{
      tree?.value ?? datum.json ?? '–'
    }}</pre>
    <ChangedTree v-else-if="tree" :tree :before="wanted === 'tree' ? before : []" :label="datum.name" />
  </article>
</template>

<style scoped>
.tools > button {
  font-size: var(--text-small);
}

.datum {
  padding-bottom: var(--space-2);
}

.datum + .datum {
  padding-top: var(--space-1);
  border-top: 1px solid var(--color-line);
}

header {
  gap: var(--space-1) var(--space-2);
  min-height: 28px;
}

.key {
  padding: 0 var(--space-1);
  border-radius: 3px;
  background: var(--color-part-user);
  font-size: max(11px, var(--text-least));
  line-height: 16px;
}

.tools :deep(.label) {
  position: absolute;
  clip-path: inset(50%);
}

.hex {
  overflow-x: auto;
}

pre {
  max-height: 160px;
  white-space: pre-wrap;
}
</style>
