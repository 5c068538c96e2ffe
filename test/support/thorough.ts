/** Whether `THOROUGH=1` is set. Then slow tests run all their cases instead of a chosen few. CI sets it on a fast machine. */
export const isThorough = process.env['THOROUGH'] === '1'
