import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'

/** The shortest and longest time for which old versions can be kept, in ms. */
export const KEEP_VERSIONS_LIMITS = { min: 10_000, max: 365 * 86_400_000 } as const

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/**
 * Parses a retention time such as `30s`, `10m`, `6h` or `7d` into ms. `off` keeps all versions, and gives 0.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseKeepVersions(given: string): number {
  if (given === 'off') return 0
  const [, count = '', unit = ''] = /^(\d{1,9})([smhd])$/.exec(given) ?? []
  const ms = Number(count) * (unitMs[unit] ?? 0)
  if (ms >= KEEP_VERSIONS_LIMITS.min && ms <= KEEP_VERSIONS_LIMITS.max) return ms
  throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.keepVersions', { given }))
}
