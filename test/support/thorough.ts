/** Whether `THOROUGH=1` is set. Then slow tests run all their cases instead of a chosen few. The nightly workflow sets it. */
export const isThorough = process.env['THOROUGH'] === '1'

/** The first seed of the searches that the nightly workflow repeats with new seeds. `FIRST_SEED` sets it. */
export const firstSeed = Number(process.env['FIRST_SEED'] ?? 1)
