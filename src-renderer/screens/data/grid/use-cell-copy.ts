import { useI18n } from 'vue-i18n'
import { markText } from '#base/strings/spreadsheet-text'
import { decodeText, printableText, textOfBytes } from '#base/strings/visible-text'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { cellText } from '#database/model/rows/cells'
import { isDecimal } from '#database/model/rows/decimals'
import { typeableCellText } from '#renderer/parts/tables/cell-input'
import { isFullyLoaded, rawKey, useRowStore } from '#renderer/parts/tables/row-store'
import { useCopyLoaded } from '#renderer/services/copy-loaded'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { ListColumn } from './grid-columns'

/** Adds quotes only where a spreadsheet needs them, so that a JSON value can also be pasted into an editor. */
export const quoteForSpreadsheet = (text: string) =>
  /^"|[\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text

let lastCopy: string | undefined

/** Whether the grid has copied this text. The clipboard of Windows changes its line breaks. */
export const isCopyOfGrid = (text: string): boolean => text.replaceAll('\r', '') === lastCopy?.replaceAll('\r', '')

const exactText = (bytes: Uint8Array) => decodeText(bytes) ?? textOfBytes(bytes)

/** Returns a function that copies cells as tab-separated text. It first loads the values that the list has shortened. */
export function useCellCopy(showsWholeKeys: () => boolean) {
  const { t } = useI18n()
  const rowStore = useRowStore()
  const copyLoaded = useCopyLoaded()

  /** Returns the whole texts of a row's cells, or undefined if the row has been deleted. */
  async function textsOf(pair: PairView, columns: readonly ListColumn[]): Promise<readonly string[] | undefined> {
    const isShortened = ({ source }: ListColumn) =>
      typeof source === 'number' && pair.row
        ? pair.row.shortened.includes(source)
        : source !== 'key' && !isFullyLoaded(pair)
    const { value, row } = columns.some(isShortened) ? await rowStore.readStoredValue(rawKey(pair.key.bytes)) : pair
    if (value === undefined) return undefined
    const key = showsWholeKeys() ? pair.key.text : exactText(pair.key.bytes.subarray(USER_KEY_OFFSET))
    if (row === undefined && typeof columns[0]?.source === 'number') return [key, exactText(value)]
    return columns.map(({ source }) => {
      if (typeof source === 'number') return typeableCellText(row?.cells[source] ?? null)
      return source === 'key' ? key : (row?.cells.map(cellText).join(', ') ?? exactText(value))
    })
  }

  return (pairs: readonly PairView[], columns: readonly ListColumn[]): Promise<boolean> => {
    const lines: string[] = []
    async function load(): Promise<string> {
      for (const pair of pairs) {
        const texts = await textsOf(pair, columns)
        const marked = texts?.map((text, at) =>
          columns[at]?.isNumber === true && isDecimal(text) ? text : markText(text),
        )
        if (marked !== undefined) lines.push(marked.map(quoteForSpreadsheet).join('\t'))
      }
      // A paste ignores one line break at the end, as spreadsheets do, so an empty last line needs its own.
      lastCopy = lines.join('\n') + (lines.at(-1) === '' ? '\n' : '')
      return lastCopy
    }
    const count = pairs.length * columns.length
    return copyLoaded(t('data.grid.copy', { count }, count), load, (copied) => [
      ...(lines.length < pairs.length ? [t('data.grid.deletedNotCopied')] : []),
      ...(printableText(copied) === copied ? [] : [t('data.files.escaped')]),
    ])
  }
}
