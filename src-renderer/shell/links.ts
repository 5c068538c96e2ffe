import { useRouter } from 'vue-router'
import { WEBSITE_URL } from '#app/browser/common/website'
import { LINK_SCHEME } from '#tools/lab/common/links'
import { inBrowser, onWebsite } from '../services/commands/platform'
import { screenOfLesson } from '../services/lessons'
import { useLabStore } from '../services/stores/lab-store'
import { useLessonStore } from '../services/stores/lesson-store'

/** Turns a route such as `/live` into a full link, preferably to the website. */
function linkTo(address: string): string {
  if (onWebsite()) return `${window.location.href.replace(/#.*/, '')}#${address}`
  if (WEBSITE_URL !== undefined) return `${WEBSITE_URL}#${address}`
  // Leave out the query, which can contain the sign-in code.
  if (inBrowser()) return `${window.location.origin}${window.location.pathname}#${address}`
  return `${LINK_SCHEME}:/${address}`
}

/**
 * Provides a function that returns the link to the current view: a lesson, an event of a run, or a screen. The function
 * throws if an API call fails or the run is too long.
 */
export function useCurrentLink(): () => Promise<string> {
  const router = useRouter()
  const lab = useLabStore()
  const lessons = useLessonStore()

  return async () => {
    const { name, path, fullPath } = router.currentRoute.value
    const { progress: lesson } = lessons
    if (lesson && screenOfLesson(lesson) === name) return linkTo(`/learn?lesson=${lesson.lessonId}`)
    const [, screen = ''] = path.split('/')
    if (screen === 'lab') return linkTo(await lab.link())
    return linkTo(screen === 'docs' ? fullPath : `/${screen}`)
  }
}
