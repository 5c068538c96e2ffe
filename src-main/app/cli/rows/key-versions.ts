import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { formatWallTime, isValidWallTime } from '#database/model/keys/timestamp'
import { english, text } from '#locales/app/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import {
  listsRawVersions,
  MAX_RAW_VERSIONS,
  readVersionsOf,
  type KeyVersionsView,
} from '#tools/inspection/keys/key-versions'
import { rowTextOf } from '#tools/inspection/keys/row-text'
import { readRow } from '#tools/operations/rows'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { exitStatus, printResult, type CommandContext } from '../command'
import { textTable } from '../output/format'
import { decodeNamedCells, rowJson } from '../tables/table-rows'
import type { KeyOptions, UserKeyCodec } from './byte-arguments'

/**
 * Prints the lock and the versions of a key for `get --versions`.
 * @param keys the keys that the user's input can mean. The first with anything stored is printed.
 * @returns the exit status, or undefined if the cluster cannot list the versions
 */
export async function printVersions(
  reader: ClusterReader,
  { table }: UserKeyCodec,
  keys: readonly Uint8Array[],
  options: KeyOptions,
  context: CommandContext,
): Promise<number | undefined> {
  const views = new Map<Uint8Array, KeyVersionsView>()
  const readStored = async (storeKey: Uint8Array) => {
    if (!isTransactionalKey(storeKey) && !listsRawVersions(reader)) return noBytes
    const view = await readVersionsOf(reader, storeKey)
    views.set(storeKey, view)
    return view.lock !== undefined || view.versions.length > 0 ? noBytes : undefined
  }
  const { key, storeKey, value } = await readRow(reader, { table, keys }, { readStored })
  const view = views.get(storeKey)
  if (view === undefined) {
    context.output.note(english(text('toolErrors.noRawVersions')))
    return undefined
  }
  const { lock, versions } = view
  const names = await reader.catalogue()
  const valueJson = (stored: Uint8Array | undefined) => {
    const row = stored && table && decodeNamedCells(table, storeKey, stored)
    return row ? { row: rowJson(row) } : stored && { value: bytesJson(stored) }
  }
  const valueText = (stored: Uint8Array | undefined) =>
    stored === undefined
      ? ''
      : options.hex
        ? bytesToHex(stored)
        : rowTextOf({ key: storeKey, value: stored }, names, false).value
  const json = {
    key: bytesJson(key),
    storeKey: bytesJson(storeKey),
    found: value !== undefined,
    lock: lock
      ? {
          operation: lock.operation,
          startTs: lock.startTs,
          expiresAtMs: lock.expiresAtMs ?? null,
          ...valueJson(lock.value),
        }
      : null,
    versions: versions.map(({ operation, startTs, commitTs = null, expiresAtMs = null, value: stored }) => {
      return { operation, startTs, commitTs, expiresAtMs, ...valueJson(stored) }
    }),
  }
  const nowMs = reader.clock.wallTimeMs()
  const lockRows = lock
    ? [[timeText(lock.startedAtMs), `lock: ${lock.operation}`, String(lock.startTs), '', '', valueText(lock.value)]]
    : []
  const rows = versions.map(
    ({ operation, startTs, commitTs, startedAtMs, committedAtMs, expiresAtMs, value: stored }) => [
      timeText(committedAtMs ?? startedAtMs),
      operation,
      isTransactionalKey(storeKey) ? String(startTs) : '',
      String(commitTs ?? ''),
      expiresAtMs === undefined ? '' : `${timeText(expiresAtMs)}${expiresAtMs <= nowMs ? ' (expired)' : ''}`,
      valueText(stored),
    ],
  )
  if (value === undefined && !options.json) context.output.note(`Nothing is stored for the key ${view.key.text}.`)
  else await printResult(context, options, json, (width) => tableOfFilledColumns([...lockRows, ...rows], width))
  if (versions.length !== MAX_RAW_VERSIONS || isTransactionalKey(storeKey))
    return value === undefined ? exitStatus.notFound : exitStatus.ok
  context.output.note(`These are the newest ${MAX_RAW_VERSIONS} versions. There may be more.`)
  return exitStatus.incomplete
}

const timeText = (wallTimeMs: number): string =>
  isValidWallTime(wallTimeMs) ? formatWallTime(wallTimeMs) : String(wallTimeMs)

function tableOfFilledColumns(rows: ReadonlyArray<readonly string[]>, width: number | undefined): string {
  const filled = (cells: readonly string[]) => cells.filter((_, column) => rows.some((row) => row[column] !== ''))
  const headings = ['TIME (UTC)', 'KIND', 'START_TS', 'COMMIT_TS', 'EXPIRES (UTC)', 'VALUE']
  return textTable(filled(headings), rows.map(filled), width)
}
