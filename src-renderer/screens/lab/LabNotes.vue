<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { runAction } from '#renderer/services/commands/run-command'
import { describeError } from '#renderer/services/messages/describe-error'
import { useLabStore } from '#renderer/services/stores/lab-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatCount } from '#renderer/ui/format'
import { ruleNames } from '#tools/simulation/common/rules'
import LabNote from './LabNote.vue'
import { kindAndSubjectOf } from './link-anchor'
import SearchState from './SearchState.vue'
import { useLabMessages } from './use-lab-messages'

/** Questions and warnings above the open run. */
const { t, locale } = useI18n()
const lab = useLabStore()
const { nameOf } = useLabMessages()

const notableEventKinds = [
  ...(['action', 'answer', 'ended', 'restarted', 'lost', 'gone'] as const),
  ...(['committed', 'added', 'saved', 'sent', 'applied'] as const),
  ...(['election-timeout', 'asked-to-lead', 'votes-requested', 'vote-granted', 'vote-refused'] as const),
  ...(['election-lost', 'elected', 'stepped-down', 'entries-replaced', 'snapshot-installed'] as const),
]
/**
 * The reason why the linked run was not opened. A notification would disappear while the website is still starting, and
 * leave the user with the wrong run.
 */
const linkErrorText = computed(() => lab.linkError && t('lab.otherRun', { ...describeError(t, lab.linkError) }))
const missedAnchorText = computed(() => {
  if (lab.missedLink === undefined) return undefined
  const { linked, instead } = lab.missedLink
  if (linked.branch !== instead.branch) return t('labErrors.noBranch', { branch: linked.branch })
  const [name, subject] = linked.sight === undefined ? [] : kindAndSubjectOf(linked.sight)
  const rule = ruleNames.find((candidate) => name === 'violation' && candidate === subject)
  if (rule !== undefined) return t('lab.missedCheck', { rule: t(`lab.rule.${rule}`) })
  const kind = notableEventKinds.find((candidate) => candidate === name)
  const what = kind && t(`lab.sight.${kind}`, { node: nameOf(Number(subject) || 0) })
  return what === undefined ? t('lab.maybeMissed') : t('lab.missed', { what })
})
/** The run whose warning the user has dismissed. */
const dismissedRunId = ref<number>()
const isDifferent = computed(() => lab.branch?.isDifferent === true && lab.view?.runId !== dismissedRunId.value)
</script>

<template>
  <div>
    <LabNote v-if="linkErrorText" :text="linkErrorText">
      <ActionButton @click="lab.linkError = undefined">{{ t('action.close') }}</ActionButton>
    </LabNote>
    <LabNote v-if="missedAnchorText" :text="missedAnchorText">
      <ActionButton @click="lab.missedLink = undefined">{{ t('action.close') }}</ActionButton>
    </LabNote>
    <LabNote v-else-if="isDifferent" :text="t('lab.isDifferent')">
      <ActionButton @click="dismissedRunId = lab.view?.runId">{{ t('action.close') }}</ActionButton>
    </LabNote>
    <LabNote
      v-if="lab.view?.run?.pausedAfter !== undefined"
      :text="t('lab.paused', { events: formatCount(lab.view.run.pausedAfter, locale) })"
    >
      <ActionButton @click="runAction(t('lab.resume'), lab.resume)">{{ t('lab.resume') }}</ActionButton>
    </LabNote>
    <LabNote v-if="lab.isTooLong" :text="t('lab.tooLong')">
      <ActionButton @click="runAction(t('lab.save'), lab.save)">{{ t('lab.save') }}</ActionButton>
    </LabNote>
    <SearchState v-if="lab.view?.search" :search="lab.view.search" />
  </div>
</template>
