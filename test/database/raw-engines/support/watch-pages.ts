import type { RawEngine } from '../../../../src-main/database/raw-engines/raw-engine'
import type { KeyValue } from '../../../../src-main/base/bytes/bytes'

/** Reports each page that an iterator of the engine reads from now on. */
export function watchPages(rawEngine: RawEngine, onPage: (page: readonly KeyValue[]) => void): void {
  const iterate = rawEngine.iterate.bind(rawEngine)
  rawEngine.iterate = (options) => {
    const walk = iterate(options)
    const nextPage = walk.nextPage.bind(walk)
    walk.nextPage = async () => {
      const page = await nextPage()
      onPage(page)
      return page
    }
    return walk
  }
}
