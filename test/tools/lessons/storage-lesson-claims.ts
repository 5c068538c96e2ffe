import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { EXPLAINS, type LessonClaims } from '#test/renderer/claims/live/lesson-check'

/** Of the row that both lessons write. */
const VALUE = 'hello'

/** Where the row of a lesson really is: in which files of a cluster with RocksDB. */
export class FileTruth {
  /** Those with the value, by their paths in the cluster's folder. */
  readonly files: readonly string[]
  readonly #running: readonly string[]
  readonly #paths: readonly string[]

  /** @param running the names of nodes. @param earlier its sorted files do not count: a step must have written a new one */
  constructor(directory: string, running: readonly string[], earlier?: FileTruth) {
    const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) =>
      /\d\.(log|sst)$/.test(path),
    )
    const isOld = (path: string) => path.endsWith('.sst') && earlier !== undefined && earlier.#paths.includes(path)
    this.files = paths.filter((path) => !isOld(path) && hasValue(join(directory, path)))
    this.#running = running
    this.#paths = paths
  }

  /** The names of the files of a store, such as `S1`, that have the row. */
  of(store: string | undefined, kind: 'log' | 'sst'): readonly string[] {
    const isOfStore = (path: string) => path.split(/[\\/]/).includes(nameOf(store))
    return this.files.filter((path) => isOfStore(path) && path.endsWith(kind)).map((path) => basename(path))
  }

  /** The number of a store's sorted files. */
  tableCount(store: string | undefined): number {
    return this.#paths.filter((path) => path.split(/[\\/]/).includes(nameOf(store)) && path.endsWith('.sst')).length
  }

  isRunning(store: string | undefined): boolean {
    return this.#running.includes(nameOf(store))
  }

  toString(): string {
    return `running: ${this.#running.join()}\nfiles with the row: ${this.files.join()}`
  }
}

const nameOf = (store = '') => store.replace('S', 'store-')

function hasValue(path: string): boolean {
  try {
    return readFileSync(path).includes(VALUE)
  } catch (thrown) {
    // RocksDB deletes files in the background.
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw thrown
  }
}

const stores = ['S1', 'S2', 'S3']
const inLog = (truth: FileTruth, store: string | undefined) => truth.of(store, 'log').length > 0
const inNoFile = (truth: FileTruth) => truth.files.length > 0 && truth.files.every((path) => path.endsWith('.log'))
const isIn = (truth: FileTruth, file = '') =>
  stores.some((store) => truth.of(store, 'sst').includes(`${file.padStart(6, '0')}.sst`))

/** For the lessons on Stores, by their ids. They need a real RocksDB. */
export const storageLessonClaims: Readonly<Record<string, LessonClaims<FileTruth>>> = {
  'inside-the-engine': {
    'You write the rows': ({ leader }, truth) => inLog(truth, leader) && inNoFile(truth),
    'Memory is limited': EXPLAINS,
    'A flush turns': EXPLAINS,
    'Search for "ada" before': EXPLAINS,
    'The search ended in memory': (_named, truth) => inNoFile(truth),
    'The row is now in file': ({ file, level }, truth) => isIn(truth, file) && level === '0',
    'The compaction merged': ({ file, level }, truth) => isIn(truth, file) && level !== '0',
    // real-lessons.real.test.ts checks the blocks of both gets.
    'There are now two newer files': (_named, truth) => truth.tableCount('S1') >= 3,
    'A point read needs the timestamp': ({ leader }, truth) => truth.tableCount(leader) >= 3,
    'New rows wait': EXPLAINS,
  },
  'memory-and-disk': {
    'You write the rows': ({ leader }, truth) => inLog(truth, leader) && inNoFile(truth),
    'Three stores have your row': ({ leader, other, third }, truth) =>
      [leader, other, third].every((store) => inLog(truth, store)),
    'Memory loses everything': (_named, truth) => stores.every((store) => inLog(truth, store)),
    'Try it.': EXPLAINS,
    '{leader}, {other} and {third} are not running': ({ leader, other, third }, truth) =>
      [leader, other, third].every((store) => !truth.isRunning(store) && inLog(truth, store)),
    'Your row is back': (_named, truth) =>
      stores.every((store) => truth.isRunning(store) && truth.of(store, 'sst').length > 0),
    'The write-ahead log brings': EXPLAINS,
  },
}
