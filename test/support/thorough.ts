import { skipIf } from './skip'

/** Whether `THOROUGH=1` is set. Then slow tests run all their cases instead of a chosen few. The nightly workflow sets it. */
export const isThorough = process.env['THOROUGH'] === '1'

/** Options for `it` or `describe` that leave tests to the nightly run. Say in a comment what covers their subject meanwhile. */
export const nightly = skipIf(!isThorough, 'it belongs to the nightly run; set THOROUGH=1')

/** Returns these cases in the nightly run, and none otherwise. @example it.each(['rocksdb', ...onlyNightly('level')]) */
export const onlyNightly = <const Case>(...cases: Case[]): Case[] => (isThorough ? cases : [])

/** The first seed of the searches that the nightly workflow repeats with new seeds. `FIRST_SEED` sets it. */
export const firstSeed = Number(process.env['FIRST_SEED'] ?? 1)
