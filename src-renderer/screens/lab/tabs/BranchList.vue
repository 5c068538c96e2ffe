<script setup lang="ts">
import { Trash2 } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { runAction } from '#renderer/services/commands/run-command'
import { useLabStore } from '#renderer/services/stores/lab-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatDurationMs } from '#renderer/ui/format'
import IconButton from '#renderer/ui/IconButton.vue'
import ConfirmDialog from '#renderer/ui/overlays/ConfirmDialog.vue'
import { verdictNameOf } from '#tools/lab/common/lab-verdicts'
import type { LabBranch } from '#tools/lab/lab-view'
import type { BranchDifference } from '../use-comparison'
import { isTestRun, useLabMessages } from '../use-lab-messages'

/** Lists the branches of a run, and lets the user switch, compare and remove them. */
const { differences, atMs } = defineProps<{
  shown: string
  compared: string | undefined
  /** The differences between the current and the compared branch. */
  differences: readonly BranchDifference[]
  /** The simulated time at the cursor. */
  atMs: number
}>()
const emit = defineEmits<{ compare: [branch: string | undefined]; seek: [event: number] }>()

const { t, locale } = useI18n()
const lab = useLabStore()
const { branchLabel } = useLabMessages()

function outcomeText({ state, violation, actions }: LabBranch): string {
  if (state === 'running') return t('lab.recording')
  if (violation === undefined && isTestRun({ actions })) return t('application.unknownResult')
  return violation === undefined ? t('lab.sound') : t(`lab.broken.${verdictNameOf(violation)}`)
}

const descendantsOf = (name: string): readonly LabBranch[] =>
  lab.branches.filter(({ parent }) => parent === name).flatMap((branch) => [branch, ...descendantsOf(branch.name)])

const lastDifference = computed(() => differences.findLast((difference) => difference.atMs <= atMs))

const branchToRemove = ref('')
const isConfirmingRemoval = ref(false)
const descendantCount = computed(() => descendantsOf(branchToRemove.value).length)

const remove = (name: string) => void runAction(t('lab.removeBranch'), () => lab.removeBranch(name))

function confirmAndRemove(name: string): void {
  branchToRemove.value = name
  if (descendantCount.value > 0) isConfirmingRemoval.value = true
  else remove(name)
}
</script>

<template>
  <div class="branches">
    <p class="about quiet">{{ t('lab.branchesText') }}</p>
    <ul class="stack">
      <li v-for="branch in lab.branches" :key="branch.name" class="row gap-1" :class="{ shown: branch.name === shown }">
        <button type="button" :aria-pressed="branch.name === shown" @click="lab.goTo({ branch: branch.name })">
          <strong class="one-line medium">{{ branchLabel(branch.name) }}</strong>
          <small class="small quiet">
            <template v-if="branch.parent !== undefined"
              >{{ t('lab.fromEvent', { event: branch.fromEvent }) }} · </template
            >{{ outcomeText(branch) }}
          </small>
        </button>
        <ActionButton
          v-if="branch.name !== shown && branch.state === 'done'"
          quiet
          @click="emit('compare', compared === branch.name ? undefined : branch.name)"
          >{{ t(compared === branch.name ? 'lab.endCompare' : 'lab.compare') }}</ActionButton
        >
        <IconButton
          v-if="branch.parent !== undefined"
          :label="t('lab.removeBranch')"
          :icon="Trash2"
          @click="confirmAndRemove(branch.name)"
        />
      </li>
    </ul>
    <template v-if="compared !== undefined">
      <h3 class="heavy">{{ t('lab.whereDifferent') }}</h3>
      <p v-if="differences.length === 0" class="quiet">{{ t('lab.noDifference') }}</p>
      <ol v-else class="stack">
        <li v-for="(difference, at) in differences" :key="at" :class="{ shown: difference === lastDifference }">
          <button type="button" class="difference" @click="emit('seek', difference.event)">
            <span class="quiet numbers">{{ formatDurationMs(difference.atMs, locale) }}</span>
            <span>{{ t('lab.onlyIn', { branch: branchLabel(difference.branch), text: difference.text }) }}</span>
          </button>
        </li>
      </ol>
    </template>
    <ConfirmDialog
      v-model:open="isConfirmingRemoval"
      :title="t('lab.removeBranch')"
      :text="t('lab.removeOthers', { branch: branchLabel(branchToRemove), count: descendantCount }, descendantCount)"
      :confirm-label="t('lab.removeBranch')"
      danger
      @confirm="remove(branchToRemove)"
    />
  </div>
</template>

<style scoped>
ul,
ol {
  gap: 2px;
  margin: 0 -10px 0 0;
}

li {
  padding: 7px 10px;
  border-radius: 8px;
}

.shown {
  background: var(--color-selected);
}

h3 {
  margin: 18px 0 6px;
}

li > button:first-child {
  display: grid;
  flex: 1;
  min-width: 0;
  padding: 0;
  border: 0;
  background: none;
  color: inherit;
  font: inherit;
  text-align: left;
}

.difference:first-child {
  grid-template-columns: 62px minmax(0, 1fr);
  gap: 8px;
}

p {
  margin-top: 14px;
}

.about {
  margin: 0 0 12px;
}
</style>
