<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { RouterView, useRoute } from 'vue-router'
import { useSessionStore } from '../services/stores/session-store'
import ClusterNeeded from './ClusterNeeded.vue'
import KeptScreen from './KeptScreen.vue'
import LabGuard from './lab/LabGuard.vue'
import { screenOf } from './screens'

/** Shows the current route's screen. Screens are kept alive, and are recreated when the cluster changes. */
const route = useRoute()
const session = useSessionStore()
const screen = computed(() => screenOf(route.path))
/** The user's cluster stays visible while it closes, but a lesson's cluster makes way at once. */
const hasCluster = computed(() => session.isRunning || (session.view?.phase === 'closing' && !session.isLesson))
const isClusterMissing = computed(() => screen.value?.needsCluster === true && !hasCluster.value)

const keepAliveKey = ref(0)
watch(
  () => session.generation,
  (_generation, previousGeneration) => {
    // Keep the screens when the first cluster starts: they have no stale data, and the user may be typing code.
    if (previousGeneration > 0 || session.remote !== undefined) keepAliveKey.value += 1
  },
)
</script>

<template>
  <ClusterNeeded v-if="isClusterMissing && screen" :screen="screen.name" />
  <RouterView v-else v-slot="{ Component, route: shownRoute }">
    <KeepAlive :key="keepAliveKey">
      <KeptScreen v-if="Component" :key="screenOf(shownRoute.path)?.name ?? ''" :route="shownRoute">
        <LabGuard v-if="screenOf(shownRoute.path)?.name === 'lab'"><component :is="Component" /></LabGuard>
        <component :is="Component" v-else />
      </KeptScreen>
    </KeepAlive>
  </RouterView>
</template>
