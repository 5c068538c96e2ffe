import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { replicaReplacement } from './advice-steps'

/** The first key at which the replicas of a region differ, as screens and commands show it. */
export interface DifferingRow {
  readonly regionId: number
  /** The log entry at which the replicas were compared. */
  readonly logIndex: number
  /** The wall time of the check, in ms. */
  readonly foundAtMs: number
  readonly columnFamily: string
  /** The key as the raw engines store it, in hex. A saved cluster has no keys, so it is empty there. */
  readonly storedKeyHex: string
  /** The key as users know it, such as `people/ada`. */
  readonly key: string
  /** The timestamp of the version that differs, in decimal. */
  readonly timestamp: string
  /** The replicas that were compared. A saved cluster has none. */
  readonly replicas: readonly DifferingReplica[]
  /** Set if a second check did not find that the same replicas differ. */
  readonly isUnconfirmed?: true
  /** Set if a restore that nothing has noticed can be the cause, so that the majority may lack writes. */
  readonly mayBeRestore?: true
}

/** The version that one replica has stored at a key that differs. */
export interface DifferingReplica {
  readonly storeId: number
  /** The name of the store's raw engine. */
  readonly engine: string
  /** The end of a sentence whose subject is the store, such as "lacks this version". It can quote a value. */
  readonly version: Text
  /** Whether the replica may be wrong. It is false only if a majority of the compared replicas have this version. */
  readonly isSuspect: boolean
}

/** Says what to do about a difference. */
export function adviceForDifferingRow({ regionId, replicas, isUnconfirmed, mayBeRestore }: DifferingRow) {
  if (isUnconfirmed) return { advice: [text('rowComparison.unconfirmed')], steps: [] }
  if (mayBeRestore) {
    const tieAdvice = replicas.length === 2 ? [text('rowComparison.tie')] : []
    return {
      advice: [...tieAdvice, text('rowComparison.chooseHistory'), text('rowComparison.mixedHistory')],
      steps: [],
    }
  }
  const [suspect, ...otherSuspects] = replicas.filter(({ isSuspect }) => isSuspect)
  const isClear = suspect !== undefined && otherSuspects.length === 0
  const repair = isClear ? replicaReplacement(regionId, suspect.storeId) : undefined
  const repairAdvice = repair ? text('rowComparison.repair', repair.commands) : text('rowComparison.noMajority')
  return {
    advice: [text('rowComparison.afterRestore'), repairAdvice, text('rowComparison.lasts')],
    steps: repair?.steps ?? [],
  }
}

/** Returns the sentence that names the key of a difference. */
export const describeDifferingKey = ({ storedKeyHex, key, timestamp, columnFamily }: DifferingRow): Text =>
  storedKeyHex === ''
    ? text('rowComparison.keyNotSaved')
    : text('rowComparison.firstKey', { key: text.key(key), timestamp, family: columnFamily })
