<script setup lang="ts">
import { computed } from 'vue'
import { RouterView, useRoute } from 'vue-router'
import { useSessionStore } from '../services/stores/session-store'
import ClusterNeeded from './ClusterNeeded.vue'
import KeptScreen from './KeptScreen.vue'
import LabGuard from './lab/LabGuard.vue'
import { screenOf } from './screens'

/** Screens stay in memory, and are recreated for another cluster. */
const route = useRoute()
const session = useSessionStore()
const screen = computed(() => screenOf(route.path))
const isMissing = computed(
  () => screen.value?.needsCluster === true && !['running', 'closing'].includes(session.view?.phase ?? ''),
)
</script>

<template>
  <ClusterNeeded v-if="isMissing && screen" :screen="screen.name" />
  <RouterView v-else v-slot="{ Component, route: shown }">
    <KeepAlive :key="session.generation">
      <KeptScreen v-if="Component" :key="screenOf(shown.path)?.name ?? ''" :route="shown">
        <LabGuard v-if="screenOf(shown.path)?.name === 'lab'"><component :is="Component" /></LabGuard>
        <component :is="Component" v-else />
      </KeptScreen>
    </KeepAlive>
  </RouterView>
</template>
