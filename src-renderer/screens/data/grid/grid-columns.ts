import stringWidth from 'fast-string-width'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Cell } from '#database/model/rows/cells'
import { columnTypeOf } from '#database/model/rows/row-columns'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { formatColumnTypeWithZone } from '#renderer/parts/tables/list-columns'
import { formatBytes } from '#renderer/ui/format'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { previewOfCell, previewOfPair } from '../values/value-preview'

/** A column of the list of rows. */
export interface ListColumn {
  /** The index of the column's cell in a row, or the part of a pair that it shows. */
  readonly source: number | 'key' | 'value' | 'size'
  /** A name that does not depend on the language. */
  readonly id: string
  readonly name: string
  readonly type?: string
  readonly isKey?: boolean
  readonly isNumber?: boolean
  /** Returns the text that a cell shows, which may be shortened. */
  readonly preview: (pair: PairView) => string
}

/** New values by the index of their column. The key `value` has the bytes of a whole value. */
export type CellValues = ReadonlyMap<ListColumn['source'], Cell>

const NUMERIC_KINDS: ReadonlySet<string> = new Set(['int', 'long', 'float', 'double', 'decimal'])

function columnsOfTable(table: RowTable): readonly ListColumn[] {
  const count = table.columns.length
  return [...table.columns.entries()]
    .sort(([, one], [, other]) => (one.keyPosition ?? count) - (other.keyPosition ?? count))
    .map(([index, column]) => {
      const type = columnTypeOf(column)
      return {
        source: index,
        id: column.name,
        name: column.name,
        type: formatColumnTypeWithZone(column, table),
        isKey: column.keyPosition !== undefined,
        isNumber: type?.isList === false && NUMERIC_KINDS.has(type.kind),
        preview: ({ row }) => previewOfCell(row?.cells[index] ?? null),
      }
    })
}

/** Returns the columns of a table with its key first, or else those for keys and values. */
export function useListColumns(table: () => RowTable | undefined, showsWholeKeys: () => boolean) {
  const { t, locale } = useI18n()
  // Each read brings a new copy of the definition, which must not redraw all cells.
  const definition = computed<RowTable | undefined>((known) =>
    JSON.stringify(known) === JSON.stringify(table()) ? known : table(),
  )
  return computed((): readonly ListColumn[] => {
    if (definition.value !== undefined) return columnsOfTable(definition.value)
    const named = (source: 'key' | 'value' | 'size') => ({ source, id: source, name: t(`data.grid.${source}`) })
    return [
      { ...named('key'), isKey: true, preview: ({ key }) => (showsWholeKeys() ? key.text : keyName(key)) },
      { ...named('value'), preview: previewOfPair },
      { ...named('size'), isNumber: true, preview: ({ valueBytes }) => formatBytes(valueBytes, locale.value) },
    ]
  })
}

/** The width of a character in the widest of the monospaced fonts. Measuring each cell would be too slow. */
const CHARACTER_PX = 7.3

/** Estimates the width of a text in a cell, in px. */
export const textWidthPx = (text: string): number =>
  Math.ceil(CHARACTER_PX * (/^[ -~]*$/.test(text) ? text.length : stringWidth(text)))

/** Estimates the width of a column's heading, in px. In its proportional font, capitals, m and w are wider. */
export const headingWidthPx = ({ name, type = '' }: ListColumn): number =>
  Math.max(textWidthPx(name) + 3 * (name.match(/[A-Zmw]/g)?.length ?? 0), textWidthPx(type) + 4)
