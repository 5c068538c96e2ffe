import type { ModelValue } from './model'

/** Hashes a state to a 32-bit integer. */
export const hashState = (state: ModelValue): number =>
  typeof state === 'string' ? hashString(state) : Number(state) | 0

/** Hashes a text with FNV-1a (Fowler, Noll, Vo). */
function hashString(text: string): number {
  let hash = 0x811c9dc5
  for (let index = 0; index < text.length; index += 1) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193)
  return hash | 0
}
