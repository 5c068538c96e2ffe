<script setup lang="ts">
// The Learn screen: a greeting with the next thing to try, the tour of the design document, and the list of lessons.

import { ChevronLeft, Plus, Server } from '@lucide/vue'
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text as textOf } from '#renderer/locales/text'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useHealthIssues } from '#renderer/parts/problems/use-health-issues'
import { useExampleRow } from '#renderer/parts/requests/example-row'
import { onWebsite } from '#renderer/services/commands/platform'
import { runAction, runCommand } from '#renderer/services/commands/run-command'
import { toApiError } from '#renderer/services/connection/api-client'
import { routeOfLesson, useLessonText, useStartLesson, useSwitchLesson } from '#renderer/services/lessons'
import { useProgressText } from '#renderer/services/messages/progress-text'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { TOUR_ADDRESS } from '#renderer/services/stores/tour-store'
import { useWorkspacesStore } from '#renderer/services/stores/workspaces-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import type { LessonSummary } from '#tools/lessons/lesson'
import DesignStatements from './DesignStatements.vue'
import HeroPicture from './HeroPicture.vue'
import { keepScrollOffset } from './keep-scroll-offset'
import LessonCards from './LessonCards.vue'
import TourCard from './TourCard.vue'
import { useKillLeader } from './use-kill-leader'
import WhereItRuns from './WhereItRuns.vue'

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const workspaces = useWorkspacesStore()
const lessonStore = useLessonStore()
const lessonText = useLessonText()
const preferences = usePreferencesStore()
const progressText = useProgressText()
const writeFirstRow = useExampleRow().writeToExampleTable
const { isOffered: offersKill, kill } = useKillLeader()
const switchLesson = useSwitchLesson()
const startLesson = useStartLesson()

const hero = useTemplateRef<HTMLElement>('hero')
keepScrollOffset(() => hero.value?.closest<HTMLElement>('.scroll'))
const isBusy = ref(false)
const actionError = shallowRef<SerializedSandboxError>()

const phase = computed(() => session.view?.phase)
const healthIssues = useHealthIssues()
/** The first fault or alarm that Overview lists. */
const trouble = computed(() =>
  phase.value === 'running'
    ? healthIssues.value.find(({ isFault, tone }) => isFault === true || tone === 'alarm')
    : undefined,
)
const title = computed(() => {
  if (session.isLesson) return t(session.isLessonEnding ? 'learn.lessonEnding' : 'learn.inLesson')
  return t(trouble.value ? 'learn.trouble' : `learn.${phase.value}`)
})
const greetingText = computed(() => {
  if (session.isLessonEnding) return t('learn.lessonEndingText')
  if (session.isLesson) return t('learn.inLessonText')
  if (phase.value === 'starting') return progressText.value
  if (phase.value !== 'running') return t(lastWorkspace.value ? 'learn.closedText' : 'learn.nothingToOpen')
  if (trouble.value) return t('learn.troubleText', { trouble: trouble.value.title.replace(/[.。]$/, '') })
  const storeCount = session.view?.topology?.stores ?? 0
  return storeCount >= 3 ? t('learn.threeCopies') : t('learn.oneCopy')
})
/** The lesson in the URL, as in `?lesson=choose-a-leader`. It waits for a click, as lessons start a cluster. */
const linkedLesson = computed(() => lessonStore.lessons.find(({ lessonId }) => lessonId === route.query['lesson']))
const linkError = computed(() => {
  const { lesson } = route.query
  if (lesson === undefined || lessonStore.lessons.length === 0 || linkedLesson.value !== undefined) return undefined
  return new SandboxError('LESSON_NOT_FOUND', textOf('labErrors.noLesson', { lesson: String(lesson) })).serialize()
})
const error = computed(
  () => actionError.value ?? workspaces.error ?? session.view?.error ?? session.error ?? linkError.value,
)
const isDone = ({ lessonId }: LessonSummary) => preferences.finishedLessons.includes(lessonId)
const nextLessonCandidate = computed(() => linkedLesson.value ?? lessonStore.lessons.find((lesson) => !isDone(lesson)))
/** The lesson that the greeting offers: the linked one or, once any lesson is done, the next one. */
const nextLesson = computed(() => {
  const isOffered = linkedLesson.value !== undefined || lessonStore.lessons.some(isDone)
  return (phase.value === 'running' || session.isLessonEnding) && isOffered ? nextLessonCandidate.value : undefined
})
const nextText = computed(() => {
  const lesson = nextLesson.value && lessonText(nextLesson.value.title)
  return lesson && t('learn.next', { lesson })
})
const isWebsite = onWebsite()
const lastWorkspace = computed(() => workspaces.recent?.find(({ state }) => state === 'usable'))

// Wait for the server's first response. Until then, the connection reports any failure.
watch(
  () => session.view !== undefined,
  (isKnown) => isKnown && lessonStore.lessons.length === 0 && void runAction(t('learn.lessons'), lessonStore.loadList),
  { immediate: true },
)

async function runWhileBusy(action: () => Promise<unknown>): Promise<void> {
  isBusy.value = true
  actionError.value = undefined
  try {
    await action()
  } catch (thrown) {
    actionError.value = toApiError(thrown)
  } finally {
    isBusy.value = false
  }
}

const write = () => runWhileBusy(async () => router.push({ name: 'live', query: { trace: await writeFirstRow() } }))
</script>

<template>
  <ScreenFrame v-if="route.query['view'] === 'design'" :title="t('screen.learn')">
    <template #about>
      <ActionButton quiet @click="router.push('/learn')">
        <ChevronLeft :size="15" aria-hidden="true" />{{ t('tour.toLessons') }}
      </ActionButton>
    </template>
    <DesignStatements />
  </ScreenFrame>
  <ScreenFrame v-else :title="t('screen.learn')">
    <template #commands>
      <ActionButton v-if="!isWebsite && !session.isOfTest" quiet @click="runCommand('session.connect')">
        <Server :size="15" aria-hidden="true" />{{ t('command.connect') }}
      </ActionButton>
      <ActionButton v-if="!session.isOfTest" quiet @click="runCommand('session.new')">
        <Plus :size="15" aria-hidden="true" />{{ t('learn.newCluster') }}
      </ActionButton>
    </template>
    <section ref="hero" class="hero relative clipped" :class="{ low: nextLesson }">
      <template v-if="phase">
        <!-- Recreated for the startup benchmark, which measures this paint. -->
        <h2 :key="phase" elementtiming="interactive">
          {{ title }}
        </h2>
        <p role="status">{{ greetingText }}</p>
        <div v-if="phase === 'closed'" class="actions flex gap-2 wrap">
          <ActionButton v-if="lastWorkspace" primary large @click="workspaces.openFolder(lastWorkspace.directory)">
            {{ t('clusterMenu.open', { name: lastWorkspace.name }) }}
          </ActionButton>
          <ActionButton :primary="!lastWorkspace" large @click="runCommand('session.new')">{{
            t('learn.newCluster')
          }}</ActionButton>
        </div>
        <div v-else-if="session.isLesson && !session.isLessonEnding" class="actions flex gap-2 wrap">
          <ActionButton
            primary
            large
            :disabled="!lessonStore.progress"
            @click="router.push(routeOfLesson(lessonStore.progress))"
            >{{ t('frame.toLesson') }}</ActionButton
          >
          <ActionButton large @click="runWhileBusy(switchLesson)">{{ t('live.lesson.end') }}</ActionButton>
        </div>
        <div v-else class="actions flex gap-2 wrap">
          <ActionButton v-if="nextLesson" primary large @click="startLesson(nextLesson.lessonId)">{{
            nextText
          }}</ActionButton>
          <ActionButton
            :primary="!nextLesson"
            :quiet="nextLesson !== undefined"
            large
            :disabled="phase !== 'running' || isBusy"
            @click="write"
            >{{ t('learn.write') }}</ActionButton
          >
          <ActionButton
            v-if="offersKill"
            large
            :quiet="nextLesson !== undefined"
            :disabled="phase !== 'running' || isBusy || session.view?.needsRepair === true"
            :title="session.view?.needsRepair ? t('learn.repairFirst') : undefined"
            @click="runWhileBusy(kill)"
            >{{ t('learn.killLeader') }}</ActionButton
          >
          <ActionButton
            v-else-if="!nextLesson"
            quiet
            large
            :disabled="phase !== 'running'"
            @click="router.push('/live')"
            >{{ t('learn.lookAround') }}</ActionButton
          >
        </div>
      </template>
      <div v-else class="loading">
        <div class="loading-shape" />
        <div class="loading-shape" />
        <p class="loading-text" role="status">{{ t('shell.askingSession') }}</p>
      </div>
      <HeroPicture v-if="!nextLesson" class="picture">{{ t('learn.you') }}</HeroPicture>
    </section>
    <WhereItRuns v-if="isWebsite" />
    <ErrorCard v-if="error" class="error" :error />
    <TourCard class="mt-3">
      <ActionButton large @click="router.push(TOUR_ADDRESS)">{{ t('tour.open') }}</ActionButton>
    </TourCard>
    <LessonCards :lessons="lessonStore.lessons" :next="nextLessonCandidate?.lessonId" @start="startLesson" />
  </ScreenFrame>
</template>

<style scoped>
.hero {
  min-height: 256px;
  padding: 46px 44px;
  border-radius: 16px;
  background: var(--color-canvas);
}

.low {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  align-content: center;
  align-items: center;
  column-gap: var(--space-6);
  min-height: 120px;
  padding: var(--space-4) 32px;
}

.low h2 {
  font-size: 21px;
  line-height: 28px;
}

.low p {
  grid-column: 1;
  max-width: none;
  min-height: 0;
  margin: 0;
  font-size: var(--text);
  line-height: 20px;
}

.low .actions {
  grid-row: 1 / span 2;
  grid-column: 2;
}

h2 {
  font-size: 32px;
  font-weight: 650;
  letter-spacing: -0.022em;
  line-height: 38px;
}

.loading-shape {
  width: 360px;
  height: 38px;
}

.loading-shape + .loading-shape {
  width: 240px;
  height: 24px;
  margin-top: 14px;
}

p {
  max-width: min(440px, 100% - 480px);
  min-height: 48px;
  margin: 10px 0 24px;
  color: var(--color-text-muted);
  font-size: 15.5px;
  line-height: 24px;
}

.picture {
  position: absolute;
  top: 10px;
  right: 44px;
  width: 470px;
  height: 236px;
}

/* A long heading must not run into the picture. */
@media (min-width: 1100px) {
  .hero:not(.low) h2 {
    max-width: calc(100% - 440px);
  }
}

@media (max-width: 1299px) {
  .low {
    display: block;
  }

  .low p {
    margin: 6px 0 16px;
  }
}

@media (max-width: 1099px) {
  .picture {
    display: none;
  }

  p {
    max-width: 440px;
  }
}

@media (max-width: 599px) {
  .hero {
    padding: 24px 20px;
  }
}

.error {
  margin-top: var(--space-4);
}
</style>
