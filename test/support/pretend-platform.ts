import { onTestFinished, vi } from 'vitest'

/** Changes `process.platform` until the test ends or the returned function is called. */
export function pretendPlatform(platform: NodeJS.Platform): () => void {
  const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)
  const restore = () => spy.mockRestore()
  onTestFinished(restore)
  return restore
}
