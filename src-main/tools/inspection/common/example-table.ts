import type { TableDescription } from '#database/model/rows/table-description'
import { EXAMPLE_TABLE_COMMENT } from '#database/model/scheduling'

/**
 * The example table, with three regions: before g, from g to m, and from m on. Its comment distinguishes it from a
 * user's table of the same name.
 */
export const exampleTable = {
  name: 'people',
  partitions: { boundaries: ['g', 'm'].map((key) => new TextEncoder().encode(key)) },
  comment: EXAMPLE_TABLE_COMMENT,
} satisfies TableDescription

/** The table that the tour creates, splits and deletes. Its comment lets the program find one that a tour has left behind. */
export const tourTable = {
  name: 'tour',
  comment: 'A table of the tour of DingoDB Store Sandbox',
} satisfies TableDescription
