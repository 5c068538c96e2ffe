import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { WEBSITE_URL } from '#app/browser/common/website'
import { isColourTable } from '#tools/examples/common/colour-vector'
import { COLOUR_SEARCH_PATH, colourSearchParameters, LINK_SCHEME } from '#tools/lab/common/links'
import { inBrowser, onWebsite } from '../services/commands/platform'
import { screenOfLesson } from '../services/lessons'
import { useLabStore } from '../services/stores/lab-store'
import { useLessonStore } from '../services/stores/lesson-store'
import { useTablesStore } from '../services/stores/tables-store'

/** The content on screen, as something to link to. */
interface ShareTarget {
  /** Returns the content's route, such as `/live`. Throws if an API call fails. */
  readonly address: () => string | Promise<string>
  /** The reason why the content cannot be linked to, if any. */
  readonly refusal?: string | undefined
}

/** Turns a route such as `/live` into a full link, preferably to the website. */
function linkTo(address: string): string {
  if (onWebsite()) return `${window.location.href.replace(/#.*/, '')}#${address}`
  if (WEBSITE_URL !== undefined) return `${WEBSITE_URL}#${address}`
  // Leave out the query, which can contain the sign-in code.
  if (inBrowser()) return `${window.location.origin}${window.location.pathname}#${address}`
  return `${LINK_SCHEME}:/${address}`
}

function useShareTarget(): () => ShareTarget {
  const { t } = useI18n()
  const router = useRouter()
  const lab = useLabStore()
  const lessons = useLessonStore()
  const tables = useTablesStore()

  function vectorSearch(): ShareTarget {
    const { params, query } = router.currentRoute.value
    const { name = '', vectorIndex: index } = tables.tablesById.get(Number(params['table'])) ?? {}
    if (index === undefined || !isColourTable({ name, index })) {
      return { address: () => '/data', refusal: t('sharing.onlyColours') }
    }
    const searchParameters = Object.fromEntries(colourSearchParameters.map((each) => [each, query[each]]))
    const address = () => router.resolve({ path: COLOUR_SEARCH_PATH, query: searchParameters }).fullPath
    return { address }
  }

  return () => {
    const { name, path, query, fullPath } = router.currentRoute.value
    if (name === 'watch-search' || (name === 'data' && query['view'] === 'search')) return vectorSearch()
    const { progress: lesson } = lessons
    if (lesson && screenOfLesson(lesson) === name) {
      return { address: () => `/learn?lesson=${lesson.lessonId}` }
    }
    const [, screen = ''] = path.split('/')
    if (screen === 'docs') return { address: () => fullPath }
    if (screen === 'lab') return { address: lab.link }
    return { address: () => `/${screen}` }
  }
}

/** Provides the link to the current view: a lesson, an event of a run, a vector search, or a screen. */
export function useSharing() {
  const target = useShareTarget()

  return {
    /** Returns a link to the current view. Throws if an API call fails or the run is too long. */
    link: async () => linkTo(await target().address()),
    whyNoLink: () => target().refusal,
  }
}
