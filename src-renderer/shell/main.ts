import { connectProgram } from '../services/connection/program'
import '../ui/tokens.css'
import '../ui/base.css'
import './window-frame.css'
import '../ui/utilities.css'

/** Reloads the page once after a failed import, and rethrows. A cached old page may refer to files that are gone. */
function reloadOnce(thrown: unknown): never {
  // eslint-disable-next-line no-restricted-globals -- not for the time
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[]
  if (navigation?.type !== 'reload') window.location.reload()
  throw thrown
}

// Static file servers do not forbid framing, so a frame gets only a notice (frame-notice.js). That prevents clickjacking.
if (window.parent === window) {
  // On the website, the cluster starts while the browser loads the page.
  const [program, { openPage }] = await Promise.all([connectProgram(), import('./open-page').catch(reloadOnce)])
  await openPage(program)
}
