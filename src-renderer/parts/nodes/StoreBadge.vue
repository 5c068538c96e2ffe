<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { entityAddress } from '#renderer/services/entity'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import StoreMark from '#renderer/ui/StoreMark.vue'

/** A badge with a store's name, which leads to the store on Stores. It is red and dashed while the store is down. */
const {
  storeId,
  isPast = false,
  plain = false,
} = defineProps<{
  storeId: number
  /** Whether the badge refers to an earlier moment, so that the store's present state is ignored. */
  isPast?: boolean
  /** Whether the badge is inside a link or button for something else. It takes clicks, but HTML allows no link there. */
  nested?: boolean
  /** Whether the badge only labels a control that leads to its store. */
  plain?: boolean
}>()

const { t } = useI18n()
const router = useRouter()
const overview = useOverviewStore()
const session = useSessionStore()
const label = computed(() => overview.storeName(storeId))
/** Selects the store's colour. DingoDB stores get none, because operators would read green or orange as a state. */
const ordinal = computed(() => (session.capabilities.ownNodes ? (overview.storesById.get(storeId)?.ordinal ?? 0) : 0))
const isDown = computed(() => !isPast && overview.downStoreIds.has(storeId))
const address = computed(() => entityAddress({ kind: 'store', storeId }))

function open(event: MouseEvent): void {
  if (plain) return
  event.preventDefault()
  // Do not select the surrounding row.
  event.stopPropagation()
  void router.push(address.value)
}
</script>

<template>
  <StoreMark
    :class="{ down: isDown }"
    :ordinal
    :label
    :href="plain || nested ? undefined : router.options.history.createHref(address)"
    :title="isDown ? t('regions.storeSilent', { store: label }) : undefined"
    @click="open"
  />
</template>

<style scoped>
.store-mark.down {
  outline: 1.5px dashed var(--color-alarm);
  outline-offset: -1.5px;
  background: none;
  box-shadow: none;
  color: var(--color-alarm);
}
</style>
