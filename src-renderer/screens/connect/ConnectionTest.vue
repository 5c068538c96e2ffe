<script setup lang="ts">
import { Check } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { testSteps, type TestStepName } from '#app/session/common/connection-test-steps'
import type { ConnectionSettings, ConnectionTestStep, NodeProblem } from '#app/session/connections/connection'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { nodeNamesOf } from '#database/model/node-names'
import type { TextValue } from '#locales/text'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ErrorDocument from '#renderer/parts/notices/ErrorDocument.vue'
import { errorMessageOf, explainError } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { formatCount, formatDurationMs } from '#renderer/ui/format'
import { ruleFor } from './connection-draft'

/** Shows the steps of a connection test, and asks the user how to solve one problem at a time. */
const { steps, isThroughSsh } = defineProps<{
  steps: ReadonlyMap<TestStepName, ConnectionTestStep>
  error: SerializedSandboxError | undefined
  isThroughSsh: boolean
  tookMs: number
}>()
const emit = defineEmits<{
  /** Reports an address rule that the user has entered for an unreachable node. */
  rule: [rule: ConnectionSettings['addressRules'][number]]
  /** Reports that the user accepts a different cluster than last time. */
  accept: []
  /** Reports that the user wants to go to the cluster that this program runs. */
  own: []
}>()

const MAX_SHOWN_PROBLEMS = 3

const { t, locale } = useI18n()
const skipped = ref<readonly number[]>([])
const countText = (count: number | undefined) => formatCount(count ?? 0, locale.value)
const durationText = (ms: number | undefined) => (ms === undefined ? '' : formatDurationMs(ms, locale.value))

const nodeKindOf = ({ nodeId }: NodeProblem) => (nodeId === 0 ? 'leader' : 'store')

/**
 * The problem that the user is asked about now. A store that is just down needs no question, but the leading
 * coordinator is required.
 */
const question = computed(() =>
  steps
    .get('stores')
    ?.problems.find(
      ({ nodeId, reason, suggestion }) =>
        nodeId === 0 || (!skipped.value.includes(nodeId) && (reason !== 'no-answer' || suggestion !== undefined)),
    ),
)
/** The addresses that the user has typed, by node id, because the test may run again while the user types. */
const addresses = ref<Readonly<Record<number, string | undefined>>>({})
const typedAddress = computed({
  get: () => question.value && addresses.value[question.value.nodeId],
  set: (address) => {
    if (question.value !== undefined) addresses.value = { ...addresses.value, [question.value.nodeId]: address }
  },
})
useUnsavedInput(() => typedAddress.value ?? '')

function stepTitle(name: TestStepName, step: ConnectionTestStep | undefined): string {
  if (step === undefined) return t(`connect.step.${name}.waiting`)
  const { state, count = 0, answering = 0, version } = step
  if (state === 'failed')
    return step.error ? explainError(t, step.error, nodeNames).what : t(`connect.step.${name}.waiting`)
  const nodeNoun = step.hasOtherRoles ? 'nodes' : 'stores'
  if (state === 'running') {
    return name === 'stores' && answering > 0
      ? t(`connect.step.${nodeNoun}.progress`, { answering: countText(answering), count: countText(count) })
      : t(`connect.step.${name}.running`)
  }
  switch (name) {
    case 'tunnel':
    case 'coordinator':
      return t(step.isStoresAlone ? 'connect.step.coordinator.storesAlone' : `connect.step.${name}.done`)
    case 'version':
      return version === undefined ? t('connect.step.version.unknown') : t('connect.step.version.done', { version })
    case 'stores':
      if (step.count === undefined && state === 'question') return t('connect.step.stores.noLeader')
      return state === 'question'
        ? t(`connect.step.${nodeNoun}.question`, { answering: countText(answering), count: countText(count) }, count)
        : t(`connect.step.${nodeNoun}.done`, { count: countText(count) }, count)
    case 'regions':
      return t('connect.step.regions.done', { count: countText(count) }, count)
  }
}

/** The tested cluster is not the open one. */
const nodeNames = nodeNamesOf(undefined)

/** Returns the details shown after a step's title. The address is separate, because it is monospaced. */
function stepDetails(name: TestStepName, step: ConnectionTestStep | undefined): { address?: string; text: TextValue } {
  if (step?.state === 'running') return { text: t('connect.waiting') }
  if (step?.state === 'failed') {
    const explanation = step.error && explainError(t, step.error, nodeNames)
    return { text: explanation === undefined ? '' : [explanation.why, explanation.next] }
  }
  if (step === undefined) return { text: '' }
  if (step.isStoresAlone) return { text: t('conditions.storesAlone.unknown') }
  switch (name) {
    case 'tunnel':
    case 'coordinator':
      return { ...(step.address !== undefined && { address: step.address }), text: durationText(step.tookMs) }
    case 'version':
      return { text: step.count ? t('connect.step.version.about', { count: countText(step.count) }, step.count) : '' }
    case 'stores':
    case 'regions':
      return { text: step.state === 'question' ? '' : durationText(step.tookMs) }
  }
}

const isOwnClusterError = (step: ConnectionTestStep | undefined) => step?.error?.code === 'CLUSTER_IS_OWN'
const problemText = (problem: NodeProblem) => t(`connect.problem.${nodeKindOf(problem)}`, { store: problem.nodeId })
const shownSteps = computed(() =>
  testSteps
    .filter((name) => name !== 'tunnel' || isThroughSsh)
    .map((name) => {
      const step = steps.get(name)
      const state = isOwnClusterError(step) ? 'question' : (step?.state ?? 'waiting')
      return { name, state, title: stepTitle(name, step), about: stepDetails(name, step), step }
    }),
)

function submitAddress(): void {
  if (question.value === undefined || !typedAddress.value?.trim()) return
  emit('rule', ruleFor(question.value, typedAddress.value))
  typedAddress.value = undefined
}
</script>

<template>
  <section :aria-label="t('connect.test')">
    <header class="flex spread">
      <h3 class="heavy">{{ t('connect.test') }}</h3>
      <span v-if="tookMs > 0">{{ durationText(tookMs) }}</span>
    </header>
    <p v-if="error" class="error alarm" role="alert">{{ errorMessageOf(t, error) }}</p>
    <ol>
      <li
        v-for="{ name, state, title: what, about: details, step } in shownSteps"
        :key="name"
        class="stack relative"
        :class="state"
      >
        <i class="stack" aria-hidden="true"
          ><Check v-if="state === 'done'" :size="14" />{{ state === 'question' || state === 'failed' ? '!' : '' }}</i
        >
        <div>
          <strong>{{ what }}</strong>
          <p v-if="details.text || details.address">
            <template v-if="details.address"><span class="mono small">{{ details.address }}</span>, </template
            ><AdviceText :text="details.text" :names="nodeNames" />
          </p>
          <ErrorDocument v-if="step?.error" :error="step.error" />
          <template v-if="name === 'stores' && step">
            <p v-for="problem in step.problems.slice(0, MAX_SHOWN_PROBLEMS)" :key="problem.nodeId">
              {{ problemText(problem) }}
              {{ t(`connect.problem.before.${problem.reason}`) }}
              <span class="mono small">{{ problem.announced }}</span>{{ t(`connect.problem.after.${problem.reason}`) }}
            </p>
            <p v-if="step.problems.length > MAX_SHOWN_PROBLEMS">
              {{ t('connect.problem.more', { count: step.problems.length - MAX_SHOWN_PROBLEMS }) }}
            </p>
            <div v-if="question" class="ask flex wrap raised">
              <template v-if="typedAddress === undefined">
                <p>
                  {{
                    question.suggestion
                      ? t(`connect.ask.${nodeKindOf(question)}.suggestion`, {
                          store: question.nodeId,
                          address: question.suggestion.to,
                        })
                      : t(`connect.ask.${nodeKindOf(question)}.open`, { store: question.nodeId })
                  }}
                </p>
                <ActionButton v-if="question.suggestion" primary @click="emit('rule', question.suggestion)">
                  {{ t('connect.ask.use', { address: question.suggestion.to }) }}
                </ActionButton>
                <ActionButton @click="typedAddress = ''">{{ t('connect.ask.other') }}</ActionButton>
              </template>
              <form v-else class="stack gap-2" @submit.prevent="submitAddress">
                <TextField
                  v-model="typedAddress"
                  mono
                  :label="t(`connect.ask.${nodeKindOf(question)}.address`, { store: question.nodeId })"
                  :hint="t('connect.ask.addressHint')"
                />
                <ActionButton type="submit" primary :disabled="typedAddress.trim() === ''">{{
                  t('connect.ask.useTyped')
                }}</ActionButton>
              </form>
              <ActionButton
                v-if="nodeKindOf(question) === 'store'"
                quiet
                @click="skipped = [...skipped, question.nodeId]"
                >{{ t('connect.ask.skip') }}</ActionButton
              >
            </div>
          </template>
          <ActionButton v-if="isOwnClusterError(step)" class="own" primary @click="emit('own')">{{
            t('connect.ask.own')
          }}</ActionButton>
          <div v-if="step?.error?.code === 'CLUSTER_NOT_THE_SAME'" class="ask flex wrap raised">
            <p>{{ t('connect.ask.replaced') }}</p>
            <ActionButton @click="emit('accept')">{{ t('connect.ask.accept') }}</ActionButton>
          </div>
        </div>
      </li>
    </ol>
  </section>
</template>

<style scoped>
section {
  align-self: start;
  padding: 26px 28px;
  border-radius: 16px;
  background: var(--color-canvas);
}

header {
  align-items: baseline;
  margin-bottom: 22px;
}

h3 {
  font-size: 17px;
  letter-spacing: -0.01em;
}

header span,
li p {
  color: var(--color-text-muted);
}

.error {
  padding-bottom: var(--space-4);
}

li {
  grid-template-columns: 26px minmax(0, 1fr);
  gap: 14px;
  min-height: 64px;
  padding-bottom: 20px;
}

li::before {
  position: absolute;
  top: 28px;
  bottom: 2px;
  left: 12px;
  width: 2px;
  background: var(--color-line);
  content: '';
}

li:last-child::before {
  display: none;
}

i {
  place-items: center;
  width: 26px;
  height: 26px;
  border-radius: 13px;
  box-shadow: inset 0 0 0 2px var(--color-line);
  font-style: normal;
  font-weight: 700;
}

.running i {
  box-shadow: inset 0 0 0 2px var(--color-accent);
}

.done i {
  background: var(--color-text);
  box-shadow: none;
  color: var(--color-surface);
}

.question i {
  background: var(--color-accent);
  box-shadow: none;
  color: var(--color-on-accent);
}

.failed i {
  background: var(--color-alarm);
  box-shadow: none;
  color: var(--color-surface);
}

strong {
  display: block;
  padding-top: 3px;
  font-size: 13.5px;
}

.waiting strong {
  color: var(--color-text-muted);
  font-weight: 500;
}

li p {
  overflow-wrap: anywhere;
}

.own {
  margin-top: 12px;
}

.ask {
  align-items: end;
  gap: 6px;
  margin-top: 12px;
  padding: 16px 18px;
  border-radius: 12px;
}

.ask > p {
  flex-basis: 100%;
  margin-bottom: 6px;
  color: var(--color-text);
  font-weight: 600;
}

.ask form {
  flex: 1 1 100%;
  justify-items: start;
}
</style>
