import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { rawEngineLimits } from './limits'

export const defaultColumnFamily = 'default'

/** The column family for the engines' own records. */
export const systemColumnFamily = '__engine'

const namePattern = /^[A-Za-z][A-Za-z0-9_.-]{0,62}$/

/** Whether a name is valid: 1 to 63 letters, digits, `_`, `.` and `-`, starting with a letter. */
export function isColumnFamilyName(name: string): boolean {
  return namePattern.test(name)
}

/**
 * Returns the column families to open, including `default` and the system family.
 * @throws SandboxError INVALID_ARGUMENT for an invalid name or too many families
 */
export function familiesToOpen(declaredFamilies: readonly string[]): string[] {
  for (const name of declaredFamilies) {
    if (isColumnFamilyName(name)) continue
    throw new SandboxError('INVALID_ARGUMENT', text('engineErrors.wrongFamily', { family: name }), {
      details: { columnFamily: name },
    })
  }
  const families = [...new Set([defaultColumnFamily, systemColumnFamily, ...declaredFamilies])]
  const { maxColumnFamilies: limit } = rawEngineLimits
  if (families.length - 1 > limit) {
    const message = text('engineErrors.manyFamilies', { limit, count: families.length - 1 })
    throw new SandboxError('INVALID_ARGUMENT', message, { details: { maxColumnFamilies: limit } })
  }
  return families
}

/** Returns the column families that callers see: `default`, then the others by name, without the system family. */
export function visibleFamilies(families: Iterable<string>): string[] {
  const otherFamilies = [...families].filter((name) => name !== defaultColumnFamily && name !== systemColumnFamily)
  return [defaultColumnFamily, ...otherFamilies.sort()]
}

/** The column families of each kind of node, in addition to `default`. */
export const COLUMN_FAMILIES: Readonly<Record<'store' | 'coordinator', readonly string[]>> = {
  store: ['meta', 'data', 'lock', 'write'],
  coordinator: ['meta'],
}
