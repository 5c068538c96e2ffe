<script setup lang="ts">
import { useEventListener } from '@vueuse/core'
import { ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { CrashMark } from '#renderer/services/crash-mark'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { useInView } from '#renderer/ui/in-view'

/** Guards the Lab against crash loops. After a crash, it asks before it opens the URL's run again, and offers an example. */
const { t } = useI18n()
const client = useApiClient()
const router = useRouter()
const crashMark = new CrashMark('lab', 'sessionStorage')
const isAllowed = ref(!crashMark.hasCrashed.value)
const open = () => void (isAllowed.value = true)
// Set the crash mark only while in view: browsers discard hidden tabs without any event, which would look like a crash.
const isInView = useInView()
const isLeaving = ref(false)
useEventListener(window, 'pagehide', () => (isLeaving.value = true))
useEventListener(window, 'pageshow', () => (isLeaving.value = false))

watch(
  () => isAllowed.value && isInView.value && !isLeaving.value,
  (isRunning, _before, onCleanup) => {
    if (isRunning) onCleanup(crashMark.set())
  },
  { immediate: true, flush: 'sync' },
)

const openExample = () =>
  runAction(t('shell.crashed.example'), async () => {
    const [firstExample] = await client.lab.examples.query()
    await router.replace({ path: '/lab', query: { example: firstExample?.exampleId } })
    open()
  })
</script>

<template>
  <slot v-if="isAllowed" />
  <EmptyState v-else :title="t('shell.crashed.title')" :text="t('shell.crashed.text')">
    <ActionButton primary large @click="openExample">{{ t('shell.crashed.example') }}</ActionButton>
    <ActionButton large @click="open">{{ t('shell.crashed.open') }}</ActionButton>
  </EmptyState>
</template>
