/** Whether `THOROUGH=1` is set. Then slow tests run all their cases instead of a chosen few. The nightly workflow sets it. */
export const isThorough = process.env['THOROUGH'] === '1'
