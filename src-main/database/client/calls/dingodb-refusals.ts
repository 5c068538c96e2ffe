import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'

const mergeRefusal = (reason: Text): Text => text('regionErrors.refused.merge', { reason })

/**
 * Patterns of DingoDB's error messages with their explanations; the first match wins. Error numbers are not enough,
 * because DingoDB uses one number for many reasons.
 */
const explanations: ReadonlyArray<readonly [pattern: RegExp, explanation: Text, advice?: Text]> = [
  [/Validate(Job|TaskList)Conflict \w+ conflict/, text('regionErrors.refused.otherJob')],
  [/^Not enough stores for create/, text('regionErrors.refused.tooFewStores')],
  [/^region range is overlaping/, text('regionErrors.refused.overlap')],
  [/^region (range illegal|prefix|has no prefix)|^This api can only create/, text('regionErrors.refused.range')],
  [/^(table|index)_name\[.*\] is exist/, text('regionErrors.refused.nameTaken')],
  [/vector index (version|epoch) is not equal|snapshot_epoch_version\(\)/, text('regionErrors.refused.tooSoon')],
  [/^(store|new_leader_store_id) state is not/, text('regionErrors.refused.storeOffline')],
  [
    /region.* is not ready|all peer online failed|region state is not normal|not REGION_ONLINE|not REPLICA_NORMAL|leader_store_id\S* (==|is) 0/,
    text('regionErrors.refused.notReady'),
  ],
  [
    /^region store engine not match|^Region not support|^(SplitRegion|Merge_to_region) disable/,
    text('regionErrors.refused.engine'),
  ],
  [/merge_from_region_id == merge_to_region_id/, text('regionErrors.mergedWithItself')],
  [/^Peers is differenc/, mergeRefusal(text('regionErrors.otherStores')), text('advice.moveReplicasFirst')],
  [/has different part_id/, mergeRefusal(text('regionErrors.otherPartition'))],
  [/has not continuous range/, mergeRefusal(text('regionErrors.notNeighbours'))],
  [/has different store_engine/, mergeRefusal(text('regionErrors.otherStoreEngine'))],
  [/has different raw_engine/, mergeRefusal(text('regionErrors.otherRawEngine'))],
  [/has different (region|vector index) type/, mergeRefusal(text('regionErrors.otherType'))],
]

/**
 * Rewords a refusal by DingoDB's coordinators, which quotes their source code, as a plain sentence. The details keep the error
 * number, and the original as `errmsg`. Returns other errors unchanged.
 */
export function explainRefusal(thrown: unknown): unknown {
  if (!SandboxError.is(thrown, 'DINGODB_ERROR') || thrown.text !== undefined) return thrown
  const [, explanation, advice] = explanations.find(([pattern]) => pattern.test(thrown.message)) ?? []
  if (explanation === undefined) return thrown
  return new SandboxError(thrown.code, explanation, {
    advice,
    details: { ...thrown.details, errmsg: thrown.message },
    cause: thrown,
  })
}
