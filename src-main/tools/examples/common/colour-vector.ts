// Colours as vectors: CIE L*a*b* with the D65 white point, in which equal distances look about equally different.

import { declaredScalarType, type VectorIndexDefinition } from '#database/model/vector-index'

type Triple = readonly [number, number, number]
type Matrix = readonly [Triple, Triple, Triple]

/** The name of the example table. If another table has it, the example is `colours_2`, and so on. */
export const COLOUR_TABLE = 'colours'

/** The definition of the example table. */
export const COLOUR_DEFINITION = {
  metric: 'l2',
  dimension: 3,
  scalarSchema: [{ key: 'name', type: 'STRING', isSpedUp: false }],
} as const

/** Whether a table is the example, so that its vectors can be shown as colours. */
export const isColourTable = ({
  name,
  index,
}: {
  readonly name: string
  readonly index: VectorIndexDefinition
}): boolean =>
  /^colours(?:_\d+)?$/.test(name) &&
  index.dimension === COLOUR_DEFINITION.dimension &&
  index.metric === COLOUR_DEFINITION.metric &&
  declaredScalarType(index, 'name') === 'STRING'

/** The matrix that converts linear sRGB to XYZ (IEC 61966-2-1). */
const RGB_TO_XYZ: Matrix = [
  [0.4124564, 0.3575761, 0.1804375],
  [0.2126729, 0.7151522, 0.072175],
  [0.0193339, 0.119192, 0.9503041],
]
const XYZ_TO_RGB: Matrix = [
  [3.2404542, -1.5371385, -0.4985314],
  [-0.969266, 1.8760108, 0.041556],
  [0.0556434, -0.2040259, 1.0572252],
]
const D65_WHITE: Triple = [0.95047, 1, 1.08883]
/** The threshold below which the L*a*b* transfer curve is linear. */
const KNEE = 6 / 29

const multiply = (matrix: Matrix, [x = 0, y = 0, z = 0]: readonly number[]) =>
  matrix.map(([a, b, c]) => a * x + b * y + c * z)

/**
 * Converts `#rrggbb` or `rrggbb` to L*, a* and b*, rounded to hundredths so that all machines agree. Returns undefined
 * for other strings.
 */
export function vectorOfColour(colour: string): Float32Array | undefined {
  const channels = /^#?([\da-f]{2})([\da-f]{2})([\da-f]{2})$/i.exec(colour)?.slice(1)
  if (channels === undefined) return undefined
  const linearRgb = channels
    .map((hex) => Number.parseInt(hex, 16) / 255)
    .map((component) => (component <= 0.04045 ? component / 12.92 : ((component + 0.055) / 1.055) ** 2.4))
  const [x = 0, y = 0, z = 0] = multiply(RGB_TO_XYZ, linearRgb)
    .map((component, index) => component / (D65_WHITE[index] ?? 1))
    .map((component) => (component > KNEE ** 3 ? Math.cbrt(component) : component / (3 * KNEE ** 2) + 4 / 29))
  // Adding 0 turns -0 into 0.
  return Float32Array.from([116 * y - 16, 500 * (x - y), 200 * (y - z)], (part) => Math.round(part * 100) / 100 + 0)
}

/** Converts an L*a*b* vector to `#rrggbb`. Channels that a screen cannot show are clamped. */
export function colourOfVector(values: ArrayLike<number>): string {
  const [lightness = 0, a = 0, b = 0] = Array.from(values)
  const y = (lightness + 16) / 116
  const xyz = [y + a / 500, y, y - b / 200]
    .map((component) => (component > KNEE ? component ** 3 : 3 * KNEE ** 2 * (component - 4 / 29)))
    .map((component, index) => component * (D65_WHITE[index] ?? 1))
  const channels = multiply(XYZ_TO_RGB, xyz)
    .map((component) => (component <= 0.0031308 ? component * 12.92 : 1.055 * component ** (1 / 2.4) - 0.055))
    .map((component) => Math.round(255 * Math.min(1, Math.max(0, component || 0))))
  return `#${channels.map((component) => component.toString(16).padStart(2, '0')).join('')}`
}
