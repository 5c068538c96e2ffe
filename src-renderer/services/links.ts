import { useRouter } from 'vue-router'
import { LINK_SCHEME, runTooLongForLink } from '../../src-main/shared/links'
import { WEBSITE_URL } from '../../src-main/shared/website'
import { ReportedError } from './api-client'
import { inBrowser, onWebsite } from './commands/platform'
import { useLabStore } from './lab-store'
import { useLessonStore } from './lesson-store'
import { screenOfLesson } from './lessons'

/** @param address within the page, such as `/live` */
function linkTo(address: string): string {
  if (onWebsite()) return `${window.location.href.replace(/#.*/, '')}#${address}`
  if (WEBSITE_URL !== undefined) return `${WEBSITE_URL}#${address}`
  return inBrowser() ? `#${address}` : `${LINK_SCHEME}:/${address}`
}

/** Returns a link to what is in front: a lesson, an event of a run, or a screen. It throws API errors. */
export function useLinkToHere(): () => Promise<string> {
  const router = useRouter()
  const lab = useLabStore()
  const lessons = useLessonStore()
  return async () => {
    const { name, path, query, fullPath } = router.currentRoute.value
    if (name === 'raft-run' && query['run'] === undefined) throw new ReportedError(runTooLongForLink().serialize())
    if (name === 'raft-run') return linkTo(fullPath)
    if (name === 'raft-course') return linkTo(`${path}?step=${String(Number(query['step']) || 1)}`)
    const [, screen = ''] = path.split('/')
    const { progress: lesson } = lessons
    if (lesson && screenOfLesson(lesson) === name) return linkTo(`/learn?lesson=${lesson.lessonId}`)
    return linkTo(screen === 'lab' ? await lab.link() : `/${screen}`)
  }
}
