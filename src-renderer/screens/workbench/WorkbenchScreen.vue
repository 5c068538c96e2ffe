<script setup lang="ts">
import { ChevronDown } from '@lucide/vue'
import { computed, defineAsyncComponent, onActivated, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import type { FileSystem } from '#base/env/common/file-systems'
import { shellQuote } from '#base/strings/shell-words'
import { stepsThatClusterLacks } from '#database/raw-engines/common/capability-names'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useTableDraftStore } from '#renderer/parts/requests/table-draft-store'
import { nextStepCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { inBrowser, onWebsite } from '#renderer/services/commands/platform'
import { runAction } from '#renderer/services/commands/run-command'
import { openedCode } from '#renderer/services/opened-code'
import type { NumberedCall } from '#renderer/services/stores/engine-calls-store'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import { parseNumberParam } from '#renderer/services/url-params'
import ActionButton from '#renderer/ui/ActionButton.vue'
import ClusterIcon from '#renderer/ui/ClusterIcon.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ConfirmDialog from '#renderer/ui/overlays/ConfirmDialog.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import { failsUnderStrace } from '#tools/workbench/common/fails-under-strace'
import { describeNeverRan } from '#tools/workbench/common/never-ran'
import type { RunName } from '#tools/workbench/run-events'
import AccessDenied from './AccessDenied.vue'
import BenchView from './bench/BenchView.vue'
import CallAside from './calls/CallAside.vue'
import CallsView from './calls/CallsView.vue'
import KeyCallsView from './calls/KeyCallsView.vue'
import ChooseEngine from './ChooseEngine.vue'
import CrashCard from './CrashCard.vue'
import EngineCode from './EngineCode.vue'
import EngineGuarantees from './EngineGuarantees.vue'
import FilesAside from './FilesAside.vue'
import FileSystemChoice from './FileSystemChoice.vue'
import { filesOf } from './findings/case-steps'
import FindingView from './findings/FindingView.vue'
import PowerLossRemains from './findings/PowerLossRemains.vue'
import { useChosenFinding } from './findings/use-chosen-finding'
import OperationsView from './OperationsView.vue'
import RunList from './RunList.vue'
import RunOutcome from './RunOutcome.vue'
import TestProgress from './TestProgress.vue'
import UnfinishedTest from './UnfinishedTest.vue'
import { useLinkedOperations } from './use-linked-operations'

/**
 * The Workbench screen, which tests a storage engine. The URL holds the selection: `?run=differential&bug=2&step=3`,
 * `?view=file`, `?view=bench` or `?view=calls&node=30001`.
 */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const workbench = useWorkbenchStore()
const engineName = useEngineName()
const isDrawerOpen = ref(false)
const isRestoreAsked = ref(false)
const ExampleEditor = defineAsyncComponent(() => import('./ExampleEditor.vue'))
const editor = useTemplateRef<{ show(line: number): void; restore(): Promise<void> }>('editor')

useLinkedOperations()
onActivated(() => void workbench.load())
if (workbench.view === undefined) void workbench.load()

const view = computed(() => workbench.view)
const withheld = computed(() => workbench.withheldEngine)
const engine = computed(() => withheld.value ?? view.value?.engine)
const title = computed(() => engineName(engine.value?.title ?? ''))
const name = computed(() => view.value?.observed?.name ?? title.value)
const engineArgument = computed(() => {
  const { location, isModule = false } = view.value?.engine ?? {}
  return onWebsite() || location === undefined ? undefined : shellQuote(isModule ? location : `exec:${location}`)
})
const engineOfTest = computed(() => {
  const { title: fileName = '', engineId = '', location, isModule = false } = view.value?.engine ?? {}
  return isModule ? { fileName } : { argument: location === undefined ? engineId : `exec:${location}` }
})
const runs = computed(() => view.value?.runs ?? [])
const hasBugs = computed(() => runs.value.some(({ result }) => (result?.findings.length ?? 0) > 0))
const isShowingCalls = computed(() => route.query['view'] === 'calls')
/** Whether the costs can be measured, which needs a raw engine and the machine's disk. */
const hasBench = computed(() => !onWebsite() && view.value?.observed?.upper === undefined)
const isShowingBench = computed(() => hasBench.value && route.query['view'] === 'bench' && !view.value?.error)
/** The key whose calls are shown; see `keyCallsLink`. */
const storedKey = computed(() => {
  const { node, family: columnFamily = 'default', key: keyHex } = route.query
  const nodeId = parseNumberParam(node)
  const hasKeyParams = nodeId !== undefined && typeof columnFamily === 'string' && typeof keyHex === 'string'
  return isShowingCalls.value && hasKeyParams ? { nodeId, columnFamily, keyHex } : undefined
})
const file = computed(() => (route.query['view'] === 'file' ? view.value?.file : undefined))
const call = shallowRef<NumberedCall>()

const { run, findings, findingIndex: at, finding, steps, step, replayedSteps } = useChosenFinding()
/** The last step so far that ran engine code, or -1 if there is none. A power loss runs no code. */
const codeStepIndex = computed(() =>
  steps.value.findLastIndex(({ replayed }, index) => index <= step.value && replayed?.source !== undefined),
)
const hasFiles = computed(
  () => finding.value?.remains !== undefined || steps.value.some((caseStep) => filesOf(caseStep).length > 0),
)
const isAllDone = computed(() => runs.value.every(({ state }) => state === 'ended') && !hasBugs.value)
/** Whether the results of all tests are shown, which lasts until the user chooses one. */
const isShowingAll = computed(() => isAllDone.value && route.query['run'] === undefined)
/** The places that a finding suspects, or else those that no run has reached. */
const listedCode = computed(() => {
  const { suspects = [] } = (run.value?.isOutdated ? undefined : finding.value) ?? {}
  if (suspects.length > 0) return { sentence: text('engines.suspects'), places: suspects }
  const neverRan = isShowingAll.value ? view.value?.neverRan : undefined
  return neverRan && { sentence: describeNeverRan(neverRan.places), places: neverRan.places ?? [] }
})
/** Whether the engine lacks a step without which a cluster refuses it. */
const lacksSteps = computed(() => stepsThatClusterLacks(view.value?.observed?.missingSteps).length > 0)
/** The details of the crash, if the engine crashed before the first test. */
const crash = computed(() => {
  const { doing, end, output } = view.value?.error?.details ?? {}
  if (doing === undefined) return undefined
  return { doing: doing as TextValue, end: typeof end === 'string' ? end : undefined, output: String(output) }
})

function updateQuery(query: Readonly<Record<string, string | undefined>>): void {
  void router.replace({ query: { ...route.query, family: undefined, key: undefined, ...query } })
}

/** Moves to the next step, wrapping around. A finding opens at its wrong step, but stepping starts at the first. */
function nextStep(): void {
  const isFirstMove = route.query['step'] === undefined && step.value > 0
  updateQuery({ step: String(isFirstMove || step.value === steps.value.length - 1 ? 1 : step.value + 2) })
}

function showRun(runName: RunName | 'calls' | 'bench'): void {
  const isView = runName === 'calls' || runName === 'bench'
  updateQuery({
    run: isView ? undefined : runName,
    bug: undefined,
    step: undefined,
    trace: undefined,
    view: isView ? runName : undefined,
  })
}

async function chooseEngine(engineId: string): Promise<void> {
  updateQuery({ run: undefined, bug: undefined, step: undefined, view: undefined })
  await runAction(t('screen.workbench'), () => workbench.choose(engineId))
}

watch(
  () => view.value?.isDeferred === true && view.value.engine?.engineId,
  (engineId) => engineId && void runAction(t('screen.workbench'), () => workbench.choose(engineId)),
  { immediate: true },
)

// Code that the user has opened needs the editor, which only the example engine has.
watch(
  () => openedCode.value !== undefined && view.value !== undefined && engine.value?.kind !== 'example',
  (needsExample) => needsExample && void chooseEngine('example'),
  { immediate: true },
)

const testWithheld = () => runAction(t('screen.workbench'), workbench.testWithheld)
const chooseFile = () => runAction(t('workbench.chooseFile'), workbench.chooseFile)
const openCode = (line: number) =>
  runAction(t('workbench.code.open'), async () => (onWebsite() ? editor.value?.show(line) : workbench.openCode(line)))
const chooseFileSystem = (fileSystem: FileSystem) =>
  runAction(t('workbench.fileSystem.title'), () => workbench.chooseFileSystem(fileSystem))
const testAll = () => runAction(t('workbench.testAll'), workbench.testAll)
const testAgain = () => runAction(t('workbench.testAgain'), workbench.testAgain)

const tableDraft = useTableDraftStore()
/** Whether the first test has yet to show if a user's module is a raw engine or an upper one. */
const isKindUnknown = computed(() => engine.value?.kind === 'own' && engine.value.isModule && !view.value?.observed)

async function startCluster(scope: 'one-store' | 'all-nodes' = 'one-store'): Promise<void> {
  const engineId = engine.value?.engineId
  if (engineId === undefined) return
  await runAction(t('workbench.startCluster'), async () => {
    const observed = view.value?.observed
    if (!(await workbench.startCluster(engineId, scope))) return
    if (observed?.upper)
      tableDraft.reset({ engine: observed.name, isEngineReplicated: observed.upper.isReplicated === true })
    await router.push(observed?.upper ? '/data/new' : '/overview')
  })
}

const clusterChoices = computed<readonly MenuItem[]>(() => [
  {
    id: 'one-store',
    label: t('workbench.cluster.oneStore'),
    note: t('workbench.cluster.oneStoreNote'),
    run: () => void startCluster('one-store'),
  },
  {
    id: 'all-nodes',
    label: t('workbench.cluster.allNodes'),
    note: t('workbench.cluster.allNodesNote'),
    run: () => void startCluster('all-nodes'),
  },
])

const engines = computed<readonly MenuItem[]>(() => [
  ...(inBrowser() ? [] : [{ id: 'file', label: `${t('workbench.chooseFile')} …`, run: () => void chooseFile() }]),
  ...(view.value?.engines ?? []).map(({ engineId, title, kind }, index, allEngines) => ({
    id: engineId,
    label: engineName(title),
    separated: index === 0 || allEngines[index - 1]?.kind !== kind,
    run: () => void chooseEngine(engineId),
  })),
])

provideCommands(
  [
    {
      ...nextStepCommand,
      title: () => t('workbench.stepThrough'),
      run: nextStep,
    },
  ],
  () => steps.value.length > 1,
)
provideCommands(
  [{ id: 'workbench.testAgain', title: () => t('workbench.testAgain'), group: 'run', run: workbench.testAgain }],
  () => engine.value !== undefined,
)
</script>

<template>
  <ScreenFrame
    v-model:drawer="isDrawerOpen"
    :title="t('screen.workbench')"
    :aside-label="t(isShowingCalls ? 'workbench.calls.call' : 'workbench.explanation')"
    flush
  >
    <!-- It does not show the open cluster. -->
    <template #cluster><span /></template>
    <template v-if="engine" #about>
      <DropdownMenu class="engine" :label="t('workbench.engines', { name: title })" :items="engines">
        {{ title }}<ChevronDown :size="13" aria-hidden="true" />
      </DropdownMenu>
      <span v-if="engine.kind !== 'built-in'" class="on-save quiet">
        {{ t(onWebsite() ? 'workbench.onChange' : 'workbench.onSave') }}
      </span>
    </template>
    <template v-if="file" #commands>
      <ActionButton quiet @click="updateQuery({ view: undefined })">
        {{ t(engine ? 'workbench.showTests' : 'workbench.calls.test') }}
      </ActionButton>
    </template>
    <template v-else-if="!engine && isShowingCalls" #commands>
      <ActionButton quiet @click="updateQuery({ view: undefined })">{{ t('workbench.calls.test') }}</ActionButton>
    </template>
    <template v-else-if="engine && !view?.error && !onWebsite()" #commands>
      <ActionButton v-if="view?.testing" quiet @click="runAction(t('workbench.stopTesting'), workbench.stopTesting)">
        {{ t('workbench.stopTesting') }}
      </ActionButton>
      <ActionButton quiet :disabled="isKindUnknown || lacksSteps" @click="startCluster()">
        <ClusterIcon :size="15" aria-hidden="true" />{{ t('workbench.startCluster') }}
      </ActionButton>
      <DropdownMenu
        v-if="!isKindUnknown && !lacksSteps && !view?.observed?.upper"
        :label="t('workbench.cluster.choose')"
        :items="clusterChoices"
      >
        <ChevronDown :size="15" aria-hidden="true" />
      </DropdownMenu>
    </template>
    <template v-else-if="editor" #commands>
      <ActionButton quiet @click="isRestoreAsked = true">{{ t('workbench.code.restore') }}</ActionButton>
      <ConfirmDialog
        v-model:open="isRestoreAsked"
        :title="t('workbench.code.restoreQuestion')"
        :text="t('workbench.code.restoreText')"
        :confirm-label="t('workbench.code.replace')"
        danger
        @confirm="runAction(t('workbench.code.restore'), editor.restore)"
      />
    </template>

    <ErrorCard v-if="!view && workbench.error" :error="workbench.error" :retry="workbench.load" />
    <LoadingNote v-else-if="!view" :text="t('workbench.loading')" />
    <OperationsView v-else-if="file" :file :engines="view.engines" />
    <ChooseEngine
      v-else-if="!engine && !isShowingCalls"
      :own-engines="view.engines.filter(({ kind }) => kind === 'own')"
      @choose="chooseEngine"
      @choose-file="chooseFile"
      @watch="updateQuery({ view: 'calls' })"
    />
    <div v-else class="workbench stack" :class="{ alone: !engine || withheld }">
      <RunList
        v-if="engine && !withheld"
        :runs
        :is-stopped="view.isStopped === true"
        :has-bench
        :chosen="
          isShowingCalls ? 'calls' : isShowingBench ? 'bench' : isShowingAll || view.error ? undefined : run?.run
        "
        @choose="showRun"
      />
      <div class="middle shrinkable">
        <KeyCallsView v-if="storedKey" v-bind="storedKey" @all="updateQuery({ key: undefined })" />
        <CallsView
          v-else-if="isShowingCalls"
          v-model:chosen="call"
          :node-id="parseNumberParam(route.query['node'])"
          :trace-id="isShowingCalls && typeof route.query['trace'] === 'string' ? route.query['trace'] : undefined"
          @open="isDrawerOpen = true"
          @all="updateQuery({ trace: undefined })"
          @node="updateQuery({ node: String($event) })"
        />
        <BenchView v-else-if="isShowingBench" :name :benchmark="view.benchmark" />
        <template v-else-if="engine">
          <ExampleEditor v-if="onWebsite() && engine.kind === 'example'" ref="editor" :name="engine.title" />
          <UnfinishedTest v-if="withheld" @run="testWithheld" />
          <AccessDenied
            v-else-if="view.error?.code === 'ENGINE_ACCESS_DENIED'"
            :name
            :error="view.error"
            stopped="tests"
          />
          <section v-else-if="view.error && crash">
            <h2 class="headline">{{ t(crash.end ? 'workbench.bug.crashed' : 'workbench.bug.silent', { name }) }}</h2>
            <CrashCard v-bind="crash" />
            <div class="actions flex gap-2">
              <ActionButton large @click="testAgain">{{ t('workbench.testAgain') }}</ActionButton>
            </div>
          </section>
          <ErrorCard
            v-else-if="view.error"
            :description="{
              what: t('workbench.notLoaded', { name }),
              where: engine.location ?? title,
              why: view.error.text ?? view.error.message,
              next: view.error.advice ?? t('workbench.correct'),
            }"
            :error="view.error"
          >
            <ActionButton @click="testAgain">{{ t('workbench.testAgain') }}</ActionButton>
          </ErrorCard>
          <FindingView
            v-else-if="run && finding"
            :name
            :engine-argument="failsUnderStrace(run.run, view.observed) ? undefined : engineArgument"
            :engine-of-test
            :is-upper="view.observed?.upper !== undefined"
            :run="run.run"
            :finding
            :is-outdated="run.isOutdated"
            :is-replaying="finding.operations !== undefined && !replayedSteps"
            :at
            :count="findings.length"
            :steps
            :step
            @choose="updateQuery({ bug: String($event + 1), step: undefined })"
            @step="updateQuery({ step: String($event + 1) })"
            @next="nextStep"
            @again="testAgain"
          />
          <RunOutcome
            v-else-if="run"
            :name
            :engine="view.observed"
            :run="view.observed || view.isStopped ? run : { ...run, state: 'running' }"
            :all="isShowingAll ? runs : undefined"
            :is-stopped="view.isStopped === true"
          >
            <template #progress><TestProgress v-if="view.testing" v-bind="view.testing" :runs /></template>
            <ActionButton v-if="isAllDone && !lacksSteps && !onWebsite()" primary large @click="startCluster()">
              {{ t('workbench.startCluster') }}
            </ActionButton>
            <ActionButton v-if="run.result?.waitsFor" large @click="testAll">{{ t('workbench.testAll') }}</ActionButton>
            <ActionButton
              v-else-if="view.isStopped || (run.result && !view.testing)"
              :primary="!run.result"
              large
              @click="testAgain"
              >{{ t('workbench.testAgain') }}</ActionButton
            >
          </RunOutcome>
          <EngineCode
            v-if="engine.location && (!onWebsite() || codeStepIndex >= 0 || listedCode)"
            class="code"
            :engine
            :step="codeStepIndex"
            :source="steps[codeStepIndex]?.replayed?.source"
            :listed="listedCode"
            @open="openCode"
          />
          <FileSystemChoice
            v-if="
              !withheld &&
              !view.error &&
              !view.observed?.upper &&
              (isShowingAll || run?.run === 'power-loss' || view.fileSystem === 'strict')
            "
            :chosen="view.fileSystem"
            @choose="chooseFileSystem"
          />
          <p
            v-if="view.firstSeed !== undefined && !view.testing && !view.error && !onWebsite()"
            class="small quiet copyable mt-5"
          >
            {{ t('workbench.firstSeed', { seed: view.firstSeed }) }}
          </p>
          <EngineGuarantees
            v-if="view.observed && !withheld"
            :engine="view.observed"
            :needed="view.needed"
            :is-folded="finding !== undefined || view.testing !== undefined || view.isStopped === true"
          />
        </template>
      </div>
    </div>

    <template v-if="isShowingCalls && !storedKey" #aside><CallAside :call /></template>
    <template v-else-if="engine && hasFiles && !view?.observed?.upper && !file && !storedKey && !isShowingBench" #aside>
      <div class="aside stack">
        <PowerLossRemains v-if="finding?.remains && !steps[step]?.replayed" :remains="finding.remains" />
        <FilesAside v-else-if="finding?.operations && steps[step]?.replayed" :steps :step />
        <p v-else-if="finding?.operations && !replayedSteps" class="quiet loading-text">
          {{ t('workbench.files.loading') }}
        </p>
      </div>
    </template>
  </ScreenFrame>
</template>

<style scoped>
:deep(.menu-button.engine) {
  color: var(--color-text-muted);
  font-weight: 500;
}

.workbench {
  grid-template-columns: 236px minmax(0, 1fr);
  min-height: 100%;
}

.workbench > :first-child:not(.middle) {
  padding: 8px 0 0 15px;
}

.workbench.alone {
  grid-template: 1fr / minmax(0, 1fr);
}

.middle {
  /* Otherwise hidden labels stay behind when it scrolls, and the whole screen can scroll away. */
  position: relative;
  padding: 6px 28px 24px 30px;
}

.alone .middle {
  padding-left: 24px;
}

.actions {
  margin-top: 20px;
}

.aside {
  grid-template-columns: minmax(0, 1fr);
  gap: 24px;
}

@media (max-width: 1239px) {
  .on-save {
    display: none;
  }

  .workbench {
    grid-template: auto 1fr / minmax(0, 1fr);
  }

  .workbench > :first-child:not(.middle) {
    padding: 0 24px 16px;
  }

  .middle {
    padding: 0 24px 24px;
  }
}

.code {
  margin-top: var(--space-6);
}
</style>
