<script setup lang="ts">
import { watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { isColourTable } from '../../../../src-main/shared/colour-vector'
import { useApiClient } from '../../../services/api-client'
import ErrorCard from '../../../services/ErrorCard.vue'
import { LatestRequest } from '../../../services/latest-request'
import ScreenFrame from '../../../services/ScreenFrame.vue'
import { useSessionStore } from '../../../services/session-store'
import { useTablesStore } from '../../../services/tables-store'
import { useInView } from '../../../ui/in-view'
import LoadingNote from '../../../ui/LoadingNote.vue'

/** Leads to a search of the example table, which has another id in each cluster, and may not exist yet. */
const { t } = useI18n()
const router = useRouter()
const client = useApiClient()
const session = useSessionStore()
const tables = useTablesStore()
const request = new LatestRequest()
const { error } = request

async function findColours(): Promise<number | undefined> {
  // A link must not change a remote cluster.
  const created = session.remote ? undefined : await client.vectors.createColours.mutate()
  await tables.load()
  return (
    created ?? tables.tables.find(({ name, vectorIndex: index }) => index && isColourTable({ name, index }))?.tableId
  )
}

const open = () =>
  request.load(findColours(), (tableId) => {
    const { name, query } = router.currentRoute.value
    if (name !== 'watch-colours') return
    void router.replace(tableId === undefined ? '/data' : { path: `/data/${String(tableId)}/watch`, query })
  })
watch(useInView(), (isInView) => isInView && open(), { immediate: true })
</script>

<template>
  <ScreenFrame :title="t('screen.data')">
    <ErrorCard v-if="error" :error :retry="open" />
    <LoadingNote v-else :text="t('watchSearch.loading')" />
  </ScreenFrame>
</template>
