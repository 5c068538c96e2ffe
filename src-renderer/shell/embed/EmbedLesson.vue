<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { useApiClient } from '../../services/api-client'
import { runAction } from '../../services/commands/run-command'
import { useLessonStore } from '../../services/lesson-store'
import EmbedFrame from './EmbedFrame.vue'
import EmbedLessonSteps from './EmbedLessonSteps.vue'
import EmbedUnknown from './EmbedUnknown.vue'
import { useEmbedProgram } from './use-embed-program'

/** Starts the lesson of the address. It needs no click, because the cluster is not the visitor's. */
const { t } = useI18n()
const client = useApiClient()
const lesson = useLessonStore()
const { connected, openCluster } = useEmbedProgram()
const lessonId = String(useRoute().query['lesson'] ?? '')

async function start(): Promise<void> {
  await Promise.all([connected, lesson.loadList()])
  const found = lesson.lessons.find((each) => each.lessonId === lessonId)
  if (found !== undefined && found.lab === undefined) await openCluster()
  await client.lessons.start.mutate({ lessonId })
}
if (lessonId !== '') void runAction(t('learn.lessons'), start)
</script>

<template>
  <EmbedLessonSteps v-if="lesson.progress" :progress="lesson.progress" />
  <EmbedUnknown v-else-if="lessonId === ''" />
  <EmbedFrame v-else />
</template>
