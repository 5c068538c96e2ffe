import type { Random } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/workbench-text'

/** The environment variable that pins the first seed of engine tests. */
export const FIRST_SEED_VARIABLE = 'DINGO_SANDBOX_FIRST_SEED'
/** The highest seed at which a test can begin. */
export const MAX_FIRST_SEED = 999_999_999

/**
 * Returns the seed from which the runs of a test count upwards. It is random, unless the environment pins it.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function chooseFirstSeed(
  environment: Readonly<Record<string, string | undefined>>,
  random: Pick<Random, 'integer'>,
): number {
  const pinned = environment[FIRST_SEED_VARIABLE] ?? ''
  if (pinned === '') return random.integer(1, MAX_FIRST_SEED)
  if (/^\d+$/.test(pinned) && Number(pinned) <= MAX_FIRST_SEED) return Number(pinned)
  throw new SandboxError(
    'INVALID_ARGUMENT',
    text('engines.invalidFirstSeed', { name: FIRST_SEED_VARIABLE, max: String(MAX_FIRST_SEED) }),
  )
}
