/** The definition of a vector table whose rows have a name. */
export const vectorIndex = {
  type: 'flat',
  metric: 'l2',
  dimension: 3,
  scalarSchema: [{ key: 'name', type: 'STRING', isSpedUp: false }],
} as const

/** Three rows of that table. */
export const vectorRows = [
  { id: 1n, values: Float32Array.of(97.18, -1.35, -4.26), scalars: { name: 'aliceblue' } },
  { id: 2n, values: Float32Array.of(93.73, 1.84, 11.52), scalars: { name: 'antiquewhite' } },
  { id: 3n, values: Float32Array.of(91.11, -48.08, -14.13), scalars: { name: 'aqua' } },
]
