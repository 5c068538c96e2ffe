<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatDecimal } from '#base/strings/number-format'
import EventList from '#renderer/parts/events/EventList.vue'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { ColumnFamilyView, EngineView } from '#tools/inspection/engines/engine'
import { amplificationsOf } from './amplification'
import { useStatFormatters } from './use-stat-formatters'
import { whyNoFiles } from './why-no-files'

/** Shows the write, read and space amplification of a column family, and the node's flushes and compactions. */
const { view, family } = defineProps<{ view: EngineView; family: ColumnFamilyView }>()

const { t, locale } = useI18n()
const session = useSessionStore()
const { bytes } = useStatFormatters()

const figures = computed(() => {
  const { write, read, space } = amplificationsOf(family, whyNoFiles(view) === undefined)
  const times = (factor: number) => `${formatDecimal(factor, locale.value, 1)} ×`
  const unknown = (hasNoData: boolean, why: 'noFlush' | 'noLiveData') => ({
    value: t('storage.costs.unknown'),
    basis: t(hasNoData ? `storage.costs.${why}` : 'storage.costs.notReported'),
  })
  return {
    write: write
      ? {
          value: times(write.factor),
          basis: t('storage.costs.write.basis', {
            written: bytes(write.writtenBytes),
            flushed: bytes(write.flushedBytes),
          }),
        }
      : unknown(family.flushedBytes === 0, 'noFlush'),
    read: read
      ? {
          value: t('storage.costs.read.value', { count: read.factor }, read.factor),
          basis: t('storage.costs.read.basis', { ...read }),
        }
      : unknown(false, 'noFlush'),
    space: space
      ? {
          value: times(space.factor),
          basis: t('storage.costs.space.basis', { stored: bytes(space.storedBytes), live: bytes(space.liveBytes) }),
        }
      : unknown(family.liveBytes === 0, 'noLiveData'),
  }
})
/** Only an engine that counts its flushes reports them, and only to the program that runs its node. */
const hasEvents = computed(() => family.flushedBytes !== undefined && session.remote === undefined)
</script>

<template>
  <section class="stack one-column gap-3 mt-5">
    <h2 class="subheading">{{ t('storage.costs.title', { family: family.name }) }}</h2>
    <dl class="stack gap-3">
      <div v-for="({ value, basis }, name) in figures" :key="name" class="figure canvas">
        <dt class="medium">{{ t(`storage.costs.${name}.name`) }}</dt>
        <dd class="value numbers heavy">{{ value }}</dd>
        <dd class="small">{{ basis }}</dd>
        <dd class="small quiet pt-2">{{ t(`storage.costs.${name}.definition`) }}</dd>
      </div>
    </dl>
    <template v-if="hasEvents">
      <h2 class="subheading mt-2">{{ t('storage.costs.jobs') }}</h2>
      <EventList :key="view.nodeId" :node-id="view.nodeId" only-engine-jobs />
    </template>
  </section>
</template>

<style scoped>
dl {
  grid-template-columns: repeat(auto-fit, minmax(190px, 1fr));
}

.figure {
  padding: var(--space-3) var(--space-4);
  line-height: 18px;
}

.value {
  font-size: var(--text-title);
  line-height: 30px;
}
</style>
