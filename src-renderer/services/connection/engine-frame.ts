import { missingFileError } from '#app/browser/common/missing-file'
import engineUrl from '../../../src-main/app/browser/engine-worker?worker&url'

/**
 * Opens a sandboxed frame that runs a user's engine in workers, without network or access to this page's data.
 * `starts` receives one `StartWorkerMessage` per worker.
 */
export async function openEngineFrame(starts: MessagePort): Promise<void> {
  // The frame has no network access, so the page loads the worker's code for it.
  // eslint-disable-next-line no-restricted-globals -- a file of this page
  const response = await fetch(engineUrl).catch(() => undefined)
  if (response?.ok !== true) throw missingFileError()
  const code = await response.text()
  const frame = document.createElement('iframe')
  frame.hidden = true
  frame.sandbox.add('allow-scripts')
  frame.src = 'engine-frame.html'
  frame.onload = () => frame.contentWindow?.postMessage({ code, starts }, '*', [starts])
  document.body.append(frame)
}
