<script setup lang="ts" generic="Id extends string">
import { useI18n } from 'vue-i18n'
import TabStrip from '#renderer/ui/TabStrip.vue'

/** The tabs beside a run. The slot holds the selected tab's content; `story` does its own scrolling. */
defineProps<{ tabs: ReadonlyArray<{ readonly id: Id; readonly label: string }> }>()
const tab = defineModel<Id>({ required: true })

const { t } = useI18n()
</script>

<template>
  <div :class="{ 'column full-height': tab === 'story' }">
    <slot name="above" />
    <TabStrip v-model="tab" :tabs :label="t('lab.tools')" />
    <div class="tab" :class="{ story: tab === 'story' }"><slot /></div>
  </div>
</template>

<style scoped>
.tab {
  padding-top: 18px;
}

.tab.story {
  display: flex;
  flex-direction: column;
  min-height: 0;
  margin: 0 -12px -16px 0;
  padding-top: 4px;
}
</style>
