// Usage: npm run suite -- histories [DIR]
// Checks all recorded histories in a folder, and compares the verdicts. A folder that is no checkout of Porcupine
// needs a file verdicts.tsv, whose lines have a path, a tab, and `linearizable` or `not-linearizable`.
import { resolve } from 'node:path'
import { defaultDirectory, replayDirectory } from './recorded-histories'

/**
 * `npm run suite -- histories DIR`: checks all recorded histories of a directory.
 *
 * @returns 0 if all verdicts match or the directory does not exist, 1 if one differs, 2 for wrong arguments
 */
export function main(args: readonly string[]): number {
  const [directory = defaultDirectory, ...others] = args
  if (others.length > 0) {
    console.error('Usage: npm run suite -- histories [DIR]')
    return 2
  }
  const reports = replayDirectory(resolve(directory))
  if (reports === undefined) {
    console.log(`skipped: the directory ${directory} does not exist`)
    return 0
  }
  const failed = reports.filter(({ difference }) => difference !== undefined)
  const counts = [`${reports.length} files`, `${reports.length} cases`]
  counts.push(`${reports.length - failed.length} passed`, `${failed.length} failed`)
  console.log(counts.join(', '))
  const slowest = [...reports].sort((left, right) => right.durationMs - left.durationMs)[0]
  if (slowest !== undefined) console.log(`slowest: ${slowest.file}, ${slowest.durationMs.toFixed(1)} ms`)
  const first = failed[0]
  if (first?.difference === undefined) return 0
  console.log(`first difference: ${first.file}: ${first.difference}`)
  return 1
}
