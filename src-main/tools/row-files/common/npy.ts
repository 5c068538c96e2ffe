// NumPy's format for one array (numpy.org/doc/stable/reference/generated/numpy.lib.format.html).
import { concatBytes, noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { MAX_VECTOR_DIMENSION } from '#database/model/vector-index'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

const MAGIC = [0x93, ...new TextEncoder().encode('NUMPY')]
/** The bytes before the header, including the version and the longest form of the header's length. */
const PREAMBLE_BYTES = 12
/** The longest header accepted, the same limit as NumPy's. */
const MAX_HEADER_LENGTH = 10_000

type ReadNumber = (view: DataView, offset: number, isLittleEndian: boolean) => number

/** The functions that read a number, by kind and number of bytes. */
const DTYPE_READERS: ReadonlyMap<string, ReadNumber> = new Map<string, ReadNumber>([
  ['f2', (view, offset, isLittleEndian) => decodeFloat16(view.getUint16(offset, isLittleEndian))],
  ['f4', (view, offset, isLittleEndian) => view.getFloat32(offset, isLittleEndian)],
  ['f8', (view, offset, isLittleEndian) => view.getFloat64(offset, isLittleEndian)],
  ['u1', (view, offset) => view.getUint8(offset)],
  ['i1', (view, offset) => view.getInt8(offset)],
  ['i4', (view, offset, isLittleEndian) => view.getInt32(offset, isLittleEndian)],
  ['i8', (view, offset, isLittleEndian) => Number(view.getBigInt64(offset, isLittleEndian))],
])

function decodeFloat16(bits: number): number {
  const sign = bits >> 15 ? -1 : 1
  const exponent = (bits >> 10) & 0x1f
  const fraction = bits & 0x3ff
  if (exponent === 0x1f) return NaN
  return sign * (exponent === 0 ? fraction * 2 ** -24 : (1_024 + fraction) * 2 ** (exponent - 25))
}

interface NpyLayout {
  readonly headerBytes: number
  readonly rows: number
  readonly rowBytes: number
  readRow(view: DataView, offset: number): number[]
}

const invalidArgument = (message: Text) => new SandboxError('INVALID_ARGUMENT', message)

/**
 * Streams the rows of a two-dimensional `.npy` array. A one-dimensional array is one row.
 * @throws SandboxError INVALID_ARGUMENT if the file is incomplete or has another format
 */
export async function* readNpyRows(file: AsyncIterable<Uint8Array>): AsyncGenerator<number[], void, undefined> {
  let buffer: Uint8Array = noBytes
  let layout: NpyLayout | undefined
  let done = 0
  for await (const chunk of file) {
    buffer = concatBytes(buffer, chunk)
    const view = new DataView(buffer.buffer, buffer.byteOffset, buffer.byteLength)
    let offset = 0
    if (layout === undefined) {
      layout = parseHeader(buffer, view)
      if (layout === undefined) continue
      offset = layout.headerBytes
    }
    for (; done < layout.rows && offset + layout.rowBytes <= buffer.length; done++, offset += layout.rowBytes) {
      yield layout.readRow(view, offset)
    }
    buffer = buffer.subarray(offset)
    if (done === layout.rows && buffer.length > 0) throw invalidArgument(text('vectorTables.npyContinues'))
  }
  if (layout === undefined) throw invalidArgument(text('vectorTables.notNpy'))
  if (done < layout.rows) throw invalidArgument(text('vectorTables.npyEnds', { done, rows: layout.rows }))
}

/** Parses the header. Returns undefined until `bytes` contains all of it. */
function parseHeader(bytes: Uint8Array, view: DataView): NpyLayout | undefined {
  if (bytes.length < PREAMBLE_BYTES) return undefined
  const isFirstVersion = bytes[MAGIC.length] === 1
  const headerLength = isFirstVersion ? view.getUint16(8, true) : view.getUint32(8, true)
  if (MAGIC.some((byte, offset) => bytes[offset] !== byte) || headerLength > MAX_HEADER_LENGTH)
    throw invalidArgument(text('vectorTables.notNpy'))
  const headerBytes = (isFirstVersion ? 10 : PREAMBLE_BYTES) + headerLength
  if (bytes.length < headerBytes) return undefined
  const header = new TextDecoder().decode(bytes.subarray(headerBytes - headerLength, headerBytes))
  const [, byteOrder, dtype = ''] = /'descr': *'([<>|])(\w+)'/.exec(header) ?? []
  const [, firstDimension, second] = /'shape': *\((\d+), *(\d+)?\)/.exec(header) ?? []
  const [rows, columns] = second === undefined ? [1, Number(firstDimension)] : [Number(firstDimension), Number(second)]
  const readNumber = DTYPE_READERS.get(dtype)
  if (/'fortran_order': *True/.test(header)) throw invalidArgument(text('vectorTables.npyByColumns'))
  if (readNumber === undefined || !(columns >= 1 && columns <= MAX_VECTOR_DIMENSION)) {
    throw invalidArgument(text('vectorTables.npyLayout'))
  }
  const itemBytes = Number(dtype.slice(1))
  const readRow = (data: DataView, offset: number) =>
    Array.from({ length: columns }, (_, column) => readNumber(data, offset + column * itemBytes, byteOrder !== '>'))
  return { headerBytes, rows, rowBytes: columns * itemBytes, readRow }
}
