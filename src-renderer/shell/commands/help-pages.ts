import { DOCUMENT_INDEX, type DocumentPath } from '#app/session/common/documents'
import { screenOf, type Screen } from '../screens'

const screenPages: Readonly<Record<Screen['name'], DocumentPath>> = {
  learn: 'docs/use/learn.md',
  live: 'docs/use/learn.md#experiment-on-live',
  overview: 'docs/reference/problems.md',
  data: 'docs/use/work-with-tables.md',
  regions: 'docs/guide/07-regions.md',
  stores: 'docs/guide/02-raw-engines.md#how-rocksdb-keeps-keys-sorted',
  metrics: 'docs/use/inspect-a-cluster.md#slow-requests',
  workbench: 'docs/use/test-an-engine.md',
  lab: 'docs/use/learn.md#go-back-in-time-in-the-lab',
  system: 'docs/use/start.md',
  docs: DOCUMENT_INDEX,
  connect: 'docs/use/inspect-a-cluster.md',
}

interface HelpPage {
  readonly name: 'screen' | 'guide' | 'index'
  readonly path: DocumentPath
}

/** Returns the documentation pages that Help offers for a route such as `/regions/80001`. */
export function helpPages(routePath: string, language: string): readonly HelpPage[] {
  const guide = language === 'zh-CN' ? 'docs/guide/01-the-whole-store.zh-CN.md' : 'docs/guide/01-the-whole-store.md'
  return [
    { name: 'screen', path: screenPages[screenOf(routePath)?.name ?? 'learn'] },
    { name: 'guide', path: guide },
    { name: 'index', path: DOCUMENT_INDEX },
  ]
}
