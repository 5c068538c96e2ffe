<script setup lang="ts">
// Lists the statements of DingoDB's design document. Each leads to its place in the window, and to its code.

import { Check, Code } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { designSections, designStatements } from '#app/browser/common/design-statements'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTourStore } from '#renderer/services/stores/tour-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import TourCard from './TourCard.vue'

const { t } = useI18n()
const session = useSessionStore()
const tour = useTourStore()
const isSeen = (number: number) => tour.seenNumbers.includes(number)
const nextNumber = computed(() => designStatements.find(({ number }) => !isSeen(number))?.number)
const labelOf = (action: string, number: number) => t('tour.ofStatement', { action, number })
</script>

<template>
  <div class="statements stack one-column gap-4">
    <TourCard>
      <ActionButton v-if="nextNumber === undefined" :primary="!tour.statement" large @click="$router.push('/learn')">
        {{ t('tour.done') }}
      </ActionButton>
      <ActionButton
        v-else
        :primary="!tour.statement"
        large
        :disabled="!session.isRunning"
        @click="tour.show(nextNumber)"
      >
        {{ nextNumber === 1 ? t('tour.start') : t('tour.resume', { number: nextNumber }) }}
      </ActionButton>
    </TourCard>
    <p v-if="session.view?.phase === 'closed'" class="quiet">{{ t('tour.needsCluster') }}</p>
    <section v-for="section in designSections" :key="section">
      <h3 class="heavy text-large mb-3 mt-2">{{ t(`tour.section.${section}`) }}</h3>
      <ol>
        <li
          v-for="statement in designStatements.filter((each) => each.section === section)"
          :key="statement.number"
          class="row wrap gap-3"
          :aria-current="statement === tour.statement ? 'step' : undefined"
        >
          <span class="number numbers small heavy rigid">{{ statement.number }}</span>
          <div class="words shrinkable">
            <h4 class="row gap-2 bold">
              {{ t(`tour.statement.${statement.id}.title`) }}
              <Check v-if="isSeen(statement.number)" class="quiet" :size="14" :aria-label="t('tour.seen')" />
            </h4>
            <p class="quiet">{{ t(`tour.statement.${statement.id}.says`) }}</p>
          </div>
          <div class="row gap-1 at-end">
            <ActionButton
              v-if="statement.place"
              :disabled="!session.isRunning"
              :aria-label="labelOf(t('tour.show'), statement.number)"
              @click="tour.show(statement.number)"
            >
              {{ t('tour.show') }}
            </ActionButton>
            <ActionButton
              quiet
              :aria-label="labelOf(t('tour.code'), statement.number)"
              @click="tour.showCode(statement)"
            >
              <Code :size="14" aria-hidden="true" />{{ t('tour.code') }}
            </ActionButton>
          </div>
        </li>
      </ol>
    </section>
  </div>
</template>

<style scoped>
.statements {
  max-width: 1080px;
  margin: 0 auto;
}

li {
  padding: 10px 0;
  border-top: 1px solid var(--color-line);
}

h4 {
  margin: 0;
}

.words {
  flex: 1 1 240px;
}

.number {
  width: 28px;
  border-radius: 50%;
  background: var(--color-hover);
  line-height: 28px;
  text-align: center;
}

[aria-current] .number {
  background: var(--color-accent);
  color: var(--color-on-accent);
}
</style>
