import type { Measurement } from './compare'
import type { LightLoadResult } from './light-load'
import type { LoadResult } from './load'

export const EMPTY_HANDLER = 'empty handler'
export const OTHER_BUILD = 'other build'

export interface Report {
  /** Undefined if etcd is not installed. */
  readonly etcdVersion: string | undefined
  /** Undefined if it was not requested. */
  readonly footprint:
    | {
        /** For a new cluster. */
        readonly readyMs: number
        /** For an existing cluster. */
        readonly reopenedMs: number
        readonly residentMiB: number
        /** Of one core, after a minute without load. */
        readonly earlyIdlePercent: number
        /** After four minutes, when it no longer changes. */
        readonly idlePercent: number
        readonly regionCount: number
      }
    | undefined
  readonly measurements: ReadonlyArray<Measurement<LoadResult>>
  /** Undefined if `h2load` is not installed. */
  readonly lightMeasurements: ReadonlyArray<Measurement<LightLoadResult>> | undefined
  readonly baselines: ReadonlyArray<{
    readonly underWay: number
    readonly bareDiskPuts: number
    readonly rawPuts: number
    readonly rawGets: number
  }>
}

const median = (values: readonly number[]) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? NaN

export function show({ etcdVersion, footprint, measurements, lightMeasurements, baselines }: Report): void {
  if (footprint !== undefined) showFootprint(footprint)
  console.log(etcdVersion === undefined ? 'etcd is not on this machine' : `etcd ${etcdVersion}`)
  console.table(
    measurements.map((measurement) => ({
      ...columnsOf(measurement, measurements),
      'p50 ms': Number(median(measurement.results.map((result) => result.p50Ms)).toFixed(2)),
      'p99 ms': Number(median(measurement.results.map((result) => result.p99Ms)).toFixed(2)),
      errors: measurement.results.reduce((sum, result) => sum + result.errors, 0),
    })),
  )
  const first = measurements.flatMap(({ results }) => results).find((result) => result.firstError !== undefined)
  if (first !== undefined) console.log(`first error: ${first.firstError ?? ''}`)
  if (lightMeasurements === undefined) console.log('h2load (Debian: nghttp2-client) is not on this machine')
  else {
    console.log('The same under h2load, which leaves nearly all of the machine to the servers:')
    console.table(
      lightMeasurements.map((measurement) => ({
        ...columnsOf(measurement, lightMeasurements),
        'mean ms': Number(median(measurement.results.map((result) => result.meanMs)).toFixed(2)),
      })),
    )
  }
  console.table(
    baselines.map(({ underWay, bareDiskPuts, rawPuts, rawGets }) => ({
      'under way': underWay,
      'bare write+fdatasync, records/s': Math.round(bareDiskPuts),
      'raw engine, puts/s': Math.round(rawPuts),
      'raw engine, gets/s': Math.round(rawGets),
    })),
  )
}

function showFootprint(footprint: NonNullable<Report['footprint']>): void {
  const { readyMs, reopenedMs, residentMiB, earlyIdlePercent, idlePercent, regionCount } = footprint
  console.log(`ready: ${readyMs.toFixed(0)} ms new, ${reopenedMs.toFixed(0)} ms with ${regionCount} regions (aim 1500)`)
  console.log(
    `3+3 nodes, ${regionCount} regions: ${residentMiB.toFixed(0)} MiB resident (aim 350), ${idlePercent.toFixed(2)} % of a core idle (aim 3; ${earlyIdlePercent.toFixed(2)} % in the second minute)`,
  )
}

interface Rate {
  readonly perSecond: number
}

function columnsOf(measurement: Measurement<Rate>, all: ReadonlyArray<Measurement<Rate>>) {
  const { subject, operation, underWay, results } = measurement
  const rivals = all.filter((other) => {
    const isRival = ['etcd', EMPTY_HANDLER, OTHER_BUILD].includes(other.subject)
    return isRival && other.operation === operation && other.underWay === underWay
  })
  return {
    operation,
    'under way': underWay,
    server: subject,
    'per second': Math.round(median(results.map((result) => result.perSecond))),
    ...Object.fromEntries(rivals.map((rival) => [`of ${rival.subject}`, ratio(results, rival.results).toFixed(2)])),
  }
}

/** The median of all rounds. */
function ratio(ours: readonly Rate[], theirs: readonly Rate[]): number {
  return median(ours.map((result, round) => result.perSecond / (theirs[round]?.perSecond ?? NaN)))
}
