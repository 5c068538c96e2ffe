import { z } from 'zod'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/workbench-text'
import type { ApiContext } from '../trpc'

/** Accepts the number of a line, from 1. */
export const codeLine = z.strictObject({ line: z.int().min(1) })

/**
 * Opens a file in the user's editor. For safety, `file` must never come from a page.
 * @throws SandboxError NOT_SUPPORTED_IN_BROWSER
 */
export async function openCodeFile({ openCode }: ApiContext, file: string | undefined, line: number): Promise<void> {
  if (openCode === undefined) throw new SandboxError('NOT_SUPPORTED_IN_BROWSER', text('engines.noEditor'))
  if (file !== undefined) await openCode(file, line)
}
