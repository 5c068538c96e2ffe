<script setup lang="ts">
import { computed, inject } from 'vue'
import { useRouter } from 'vue-router'
import { entityAddress } from '#renderer/services/entity'
import { openScreenKey } from './open-screen'

/** Makes the badge of a store in a diagram a link to that store on Stores. */
const { storeId } = defineProps<{ storeId: number }>()

const router = useRouter()
const address = computed(() => entityAddress({ kind: 'store', storeId }))
const open = inject(openScreenKey, (to) => void router.push(to))
</script>

<template>
  <a class="store-link row rigid" :href="router.options.history.createHref(address)" @click.prevent="open(address)"
    ><slot
  /></a>
</template>

<style scoped>
a {
  min-height: 24px;
  color: var(--color-text);
  text-decoration: none;
}

a:hover {
  text-decoration: underline;
}
</style>
