/** Whether `THOROUGH=1` is set. Then slow tests run all their cases instead of a chosen few. CI has no time for that. */
export const isThorough = process.env['THOROUGH'] === '1'
