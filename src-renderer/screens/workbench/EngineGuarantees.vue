<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { capabilityFlags, capabilityLimits } from '#database/raw-engines/common/capability-names'
import { formatBytes } from '#renderer/ui/format'
import { declaredWithSteps } from '#tools/workbench/common/tested-steps'
import { describeUpperEngine } from '#tools/workbench/common/upper-words'
import type { TestedEngineView } from '#tools/workbench/run-events'
import { useEngineMessages } from './use-engine-messages'

/** Compares an engine's guarantees: those it declares, those observed in tests, and those a cluster needs. */
const { engine, needed } = defineProps<{
  engine: TestedEngineView
  needed: TestedEngineView['declared']
  /** Whether to start collapsed, because a bug or the progress of the tests matters more. A broken guarantee expands it anyway. */
  isFolded: boolean
}>()

const { t, locale } = useI18n()
const engineText = useEngineMessages()

/** The columns that have data. Built-in engines are not observed, so they lack `does`. */
const columns = computed(() => {
  const sourcesByColumn = { says: declaredWithSteps(engine), does: engine.observed, needed }
  return (['says', 'does', 'needed'] as const)
    .filter((name) => Object.keys(sourcesByColumn[name]).length > 0)
    .map((name) => ({ name, source: sourcesByColumn[name] }))
})
const rows = computed(() => {
  const sources = columns.value.map(({ source }) => source)
  const formatFlag = (value: boolean | undefined) =>
    value === undefined ? '' : t(value ? 'workbench.promises.yes' : 'workbench.promises.no')
  const size = (value: number | undefined) => (value === undefined ? '' : formatBytes(value, locale.value))
  return [
    ...capabilityFlags.map((name) => ({
      name,
      cells: sources.map((source) => formatFlag(source[name])),
      isBroken: engine.declared[name] === true && engine.observed[name] === false,
    })),
    ...capabilityLimits.map((name) => ({
      name,
      cells: sources.map(({ limits }) =>
        name === 'maxBatchOperations' ? (limits?.[name]?.toLocaleString(locale.value) ?? '') : size(limits?.[name]),
      ),
      isBroken: false,
    })),
  ].filter(({ cells }) => cells.some((cell) => cell !== ''))
})
</script>

<template>
  <p v-if="engine.upper" class="quiet mt-5">
    {{ engineText(describeUpperEngine(engine.name, engine.upper)) }}
    {{ engine.unconfined && t('workbench.promises.unconfined') }}
  </p>
  <details
    v-else
    :open="!isFolded || rows.some(({ isBroken }) => isBroken) || Boolean(engine.ignoredCapabilities?.length)"
  >
    <summary id="workbench-promises" class="bold">{{ t('workbench.promises.title') }}</summary>
    <table class="full-width" aria-labelledby="workbench-promises">
      <thead>
        <tr>
          <th scope="col">
            <span class="unseen">{{ t('workbench.promises.promise') }}</span>
          </th>
          <th v-for="column in columns" :key="column.name" scope="col">
            {{ t(`workbench.promises.${column.name}`) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ name, cells, isBroken } in rows" :key="name">
          <th scope="row">{{ t(`workbench.promises.${name}`) }}</th>
          <td v-for="(cell, at) in cells" :key="at" :class="{ broken: isBroken && columns[at]?.name === 'does' }">
            <span v-if="cell === ''" class="quiet" aria-hidden="true">–</span>{{ cell }}
          </td>
        </tr>
      </tbody>
    </table>
    <p class="mt-2">{{ t('workbench.promises.dash') }}</p>
    <p v-if="engine.ignoredCapabilities?.length" class="broken breaks mt-2">
      {{ t('engines.ignoredCapabilities', { names: engine.ignoredCapabilities.join(', ') }) }}
    </p>
    <p v-for="(choices, name) in engine.declared.vary" :key="name" class="breaks mt-2">
      {{ t('workbench.promises.varied', { name, choices: choices.join(', ') }) }}
    </p>
    <p v-if="engine.notReopened" class="mt-2">{{ engineText(engine.notReopened) }}</p>
    <p v-if="engine.unconfined" class="breaks mt-2" :title="engineText(engine.unconfined)">
      {{ t('workbench.promises.unconfined') }}
    </p>
  </details>
</template>

<style scoped>
details {
  margin-top: 28px;
}

summary {
  width: fit-content;
  cursor: pointer;
}

table {
  max-width: 620px;
  margin-top: 8px;
  table-layout: fixed;
  border-spacing: 0;
  border-collapse: separate;
}

th,
td {
  padding: 6px 12px 6px 0;
  border-bottom: 1px solid var(--color-line);
  font-weight: 400;
}

thead th,
p {
  color: var(--color-text-muted);
  font-size: var(--text-small);
}

th:first-child {
  width: 36%;
}

.broken {
  color: var(--color-alarm);
  font-weight: 600;
}
</style>
