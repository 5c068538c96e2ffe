import type { ConfChangeSingle, ConfChangeType } from '../../../../src-main/database/raft/core/model/conf-change'
import { toWholeNumber } from './argument-values'

const types: Readonly<Record<string, ConfChangeType>> = {
  v: 'ConfChangeAddNode',
  l: 'ConfChangeAddLearnerNode',
  r: 'ConfChangeRemoveNode',
  u: 'ConfChangeUpdateNode',
}

/**
 * Parses membership changes such as `v1 l2 r3 u4`: make 1 a voter and 2 a learner, remove 3, update 4.
 *
 * @throws Error that names invalid text
 */
export function parseConfChanges(text: string): readonly ConfChangeSingle[] {
  const trimmed = text.trim()
  if (trimmed === '') return []
  return trimmed.split(' ').map((token) => {
    if (token.length < 2) throw new Error(`unknown token ${token}`)
    const type = types[token.charAt(0)]
    if (type === undefined) throw new Error(`unknown input: ${token}`)
    return { type, nodeId: toWholeNumber(token.slice(1)) }
  })
}
