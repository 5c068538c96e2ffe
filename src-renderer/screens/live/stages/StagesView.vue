<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import ReadPathPicture from '#renderer/parts/engines/ReadPathPicture.vue'
import { useLiveStore } from '#renderer/services/live/live-store'
import EmptyState from '#renderer/ui/EmptyState.vue'
import StageList from './StageList.vue'

/** The view of the Live screen that shows how long each stage of the request took. */
defineProps<{
  /** The store whose raw engine has read the row of the request, if any. */
  readerId: number | undefined
}>()
const emit = defineEmits<{ select: [] }>()
const { t } = useI18n()
const live = useLiveStore()
</script>

<template>
  <section class="stages column canvas" :class="{ short: readerId !== undefined }">
    <StageList v-if="live.shown?.request" :request="live.shown.request" @select="emit('select')" />
    <EmptyState v-else :title="t('tracing.empty.title')" :text="t('tracing.empty.text')" />
  </section>
  <ReadPathPicture
    v-if="readerId !== undefined && live.shown?.request"
    class="inside-engine canvas mt-3"
    :node-id="readerId"
    :trace-id="live.shown.request.summary.traceId"
  />
</template>

<style scoped>
.stages {
  flex: 1;
  min-height: 400px;
  padding: 12px 0 10px;
}

/* A get has few stages, which leaves room for its path. */
.short {
  min-height: 300px;
}

.inside-engine {
  padding: 12px 14px;
}
</style>
