<script setup lang="ts">
import { User } from '@lucide/vue'
import { useI18n } from 'vue-i18n'

/** The card of the client, which shows the user's request and its state. */
defineProps<{
  text: string
  state: string
  /** Whether the response violates an invariant. */
  isWrong?: boolean
  /** The client's name, which replaces the default "You". */
  name?: string | undefined
  /** The region's epoch as the client knows it. */
  epoch?: string | undefined
}>()

const { t } = useI18n()
</script>

<template>
  <section :class="{ wrong: isWrong }">
    <strong class="row nowrap by-user">
      <User :size="15" aria-hidden="true" />{{ name ?? t('live.you') }}
      <b v-if="epoch !== undefined" class="epoch at-end small heavy">{{ t('live.client.epoch', { epoch }) }}</b>
    </strong>
    <span class="one-line bold" :title="text">{{ text }}</span>
    <small class="small quiet clipped breaks" :title="state">{{ state }}</small>
  </section>
</template>

<style scoped>
section {
  padding: 12px 14px;
  border-radius: var(--radius-panel);
  background: var(--color-done-by-person-surface);
}

strong {
  gap: 7px;
  font-size: 13.5px;
}

.epoch {
  padding: 0 7px;
  border-radius: 10px;
  background: var(--color-surface);
  color: var(--color-text);
}

span {
  display: block;
  margin-top: 5px;
  line-height: 17px;
}

small {
  display: -webkit-box;
  margin-top: 5px;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 3;
}

.wrong {
  background: var(--color-alarm-surface);
  box-shadow: inset 0 0 0 1.5px var(--color-alarm);
}

.wrong :is(strong, small) {
  color: var(--color-alarm);
  font-weight: 600;
}
</style>
