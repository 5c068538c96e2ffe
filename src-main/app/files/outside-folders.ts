import { dirname, isAbsolute, relative, sep } from 'node:path'
import { resolveRealPath } from '#base/env/real/real-path'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'

/**
 * Checks that a file to write is outside the folders of the nodes that are being read, also if a link leads there.
 * @throws SandboxError INVALID_ARGUMENT
 */
export async function expectOutsideFolders(path: string, folders: readonly string[]): Promise<void> {
  const target = (await resolveRealPath(path)) ?? (await resolveRealPath(dirname(path))) ?? path
  for (const folder of folders) {
    const way = relative((await resolveRealPath(folder)) ?? folder, target)
    if (!isAbsolute(way) && way.split(sep)[0] !== '..') {
      const advice = text('fileErrors.outputElsewhere')
      throw new SandboxError('INVALID_ARGUMENT', text('fileErrors.outputInFolder', { path, folder }), { advice })
    }
  }
}
