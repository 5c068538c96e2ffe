import { z } from 'zod'
import type { RowValue } from '#database/model/rows/cells'
import type { KeyInput, TextOrHex } from '#tools/inspection/keys/keyspace'
import { extraColumns } from '#tools/row-files/common/extra-columns'

/** Accepts a node, region or table id. */
export const id = z.int().min(1)

export const traceId = z.string().regex(/^[0-9a-f]{1,64}$/)

export const lessonId = z.string().regex(/^[a-z0-9-]{1,64}$/)

/** Returns a schema that accepts a byte array up to the given length. */
export const bytesUpTo = (maxBytes: number) =>
  (z.instanceof(Uint8Array) as z.ZodType<Uint8Array, Uint8Array>).refine(
    (bytes) => bytes.length <= maxBytes,
    `at most ${maxBytes} bytes`,
  )

/** This is more bytes than stores accept in a key, so that they report their own limit. */
const MAX_KEY_LENGTH = 64 * 1024

export const keyBytes = bytesUpTo(MAX_KEY_LENGTH)

const hex = z.string().max(3 * MAX_KEY_LENGTH)

/** Accepts bytes as a user types them: as text or in hex. */
export const typedBytes = z.union([
  z.string().max(MAX_KEY_LENGTH),
  z.strictObject({ hex }),
]) satisfies z.ZodType<TextOrHex>

/** The limit for a value, in characters. An import must accept the largest stored value, 64 MiB, in hex. */
const MAX_TEXT_LENGTH = 128 * 1024 * 1024

/** Accepts a column value that is neither null nor a list. */
export const scalar = z.union([
  z.boolean(),
  z.number(),
  z.bigint(),
  z.string().max(MAX_TEXT_LENGTH),
  bytesUpTo(MAX_TEXT_LENGTH),
])

const cell = z.union([z.null(), scalar, z.array(scalar).max(100_000)]) satisfies z.ZodType<RowValue>

const MAX_COLUMNS = 512

/** Accepts the column values of a row. */
export const rowValues: z.ZodType<readonly RowValue[], readonly RowValue[]> = z
  .array(cell)
  .max(MAX_COLUMNS + extraColumns.length)

/** Accepts the new values of a row; undefined leaves a column unchanged. */
export const changedValues: z.ZodType<ReadonlyArray<RowValue | undefined>, ReadonlyArray<RowValue | undefined>> = z
  .array(z.union([z.undefined(), cell]))
  .max(MAX_COLUMNS)

/** Accepts a key as text within a table, as raw bytes in hex, or as the key columns of a row. */
export const keyInput = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('table'), tableId: id, text: typedBytes }),
  z.strictObject({ kind: z.literal('raw'), hex }),
  z.strictObject({ kind: z.literal('row'), tableId: id, values: rowValues }),
]) satisfies z.ZodType<KeyInput>
