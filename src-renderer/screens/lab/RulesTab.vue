<script setup lang="ts">
import { Check, Minus, X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { needsFinalCheck, ruleNames, ruleOf } from '../../../src-main/shared/lab-rules'
import type { LabBranch } from '../../../src-main/lab/lab-view'
import type { PlantedBugName } from '../../../src-main/simulation/cluster/planted-bugs'
import { runAction } from '../../services/commands/run-command'
import { useLabStore } from '../../services/lab-store'
import ActionButton from '../../ui/ActionButton.vue'
import { useLabWords } from './use-lab-words'

/** The rules, and the way to the cause if one is broken. */
const { branch, bug } = defineProps<{
  branch: LabBranch
  bug: PlantedBugName | undefined
}>()
const emit = defineEmits<{ seek: [event: number] }>()

const { t } = useI18n()
const lab = useLabStore()
const { violationText } = useLabWords()
const violation = computed(() => branch.violation)
const broken = computed(() => violation.value && ruleOf(violation.value))
const hasFinished = computed(
  () => violation.value === undefined && branch.actions.some(({ text }) => text === 'finish'),
)
const others = computed(() =>
  ruleNames
    .filter((name) => name !== broken.value)
    .map((name) => ({ name, isChecked: hasFinished.value || !needsFinalCheck(name) })),
)
const finish = () => runAction(t('lab.finish'), () => lab.act(['finish'], { event: branch.lastEvent }))
</script>

<template>
  <div>
    <template v-if="violation && broken">
      <button type="button" class="broken flex gap-3" @click="emit('seek', violation.event)">
        <X class="rigid quiet" :size="15" aria-hidden="true" />
        <span class="stack">
          <strong>{{ t(`lab.rule.${broken}`) }}</strong>
          <small class="small quiet">{{ t('lab.brokenAt', { event: violation.event }) }}</small>
        </span>
      </button>
      <p>{{ t(`lab.why.${broken}`) }}</p>
      <details :key="violation.event" class="quiet">
        <summary>{{ t('lab.details') }}</summary>
        <p>{{ violationText(violation) }}</p>
      </details>
      <ActionButton
        large
        primary
        :disabled="branch.cause?.event === undefined"
        @click="emit('seek', branch.cause?.event ?? violation.event)"
        >{{ t(branch.cause?.event === undefined ? 'lab.findingCause' : 'lab.goToCause') }}</ActionButton
      >
      <p v-if="branch.cause?.event !== undefined" class="quiet">{{ t('lab.causeText') }}</p>
    </template>
    <p v-else-if="hasFinished" class="quiet">{{ t('lab.allHold') }}</p>
    <template v-else-if="branch.state === 'done'">
      <p class="quiet">{{ t('lab.noneFound') }}</p>
      <ActionButton large @click="finish">{{ t('lab.finish') }}</ActionButton>
    </template>
    <p v-if="branch.isDifferent" class="quiet">{{ t('lab.isDifferent') }}</p>
    <p v-if="bug" class="quiet">{{ t('lab.planted', { bug: t(`lab.bug.${bug}`) }) }}</p>
    <ul v-if="branch.state === 'done'" class="stack">
      <li v-for="{ name, isChecked } in others" :key="name" class="flex gap-3" :class="{ open: !isChecked }">
        <component :is="isChecked ? Check : Minus" class="rigid quiet" :size="15" aria-hidden="true" />
        <span class="stack">
          {{ t(`lab.rule.${name}`) }}
          <small v-if="!isChecked" class="small quiet">{{ t('lab.notChecked') }}</small>
        </span>
      </li>
    </ul>
  </div>
</template>

<style scoped>
ul {
  gap: 2px;
  margin-top: 18px;
}

ul li,
.broken {
  padding: 8px 0;
}

.broken {
  width: calc(100% + 10px);
  padding: 8px 10px;
  border-radius: 8px;
  background: var(--color-alarm-surface);
  text-align: left;
}

svg {
  margin-top: 2px;
}

.broken :is(svg, strong) {
  color: var(--color-alarm);
  font-weight: 550;
}

details {
  margin-bottom: 14px;
}

p {
  margin: 14px 0;
  overflow-wrap: anywhere;
}

div > :deep(.large) {
  width: 100%;
}
</style>
