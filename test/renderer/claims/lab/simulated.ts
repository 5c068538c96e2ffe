import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { deserialize } from 'node:v8'
import { onTestFinished } from 'vitest'
import { acceptRealTime } from '#test/support/real-time'
import type { SimulatedRun } from './simulate-runs'

/**
 * Simulates runs in another process, and reads them one at a time.
 *
 * @param names of planned runs, or seeds
 */
export async function simulated(names: readonly string[]): Promise<(name: string) => SimulatedRun> {
  const folder = mkdtempSync(join(tmpdir(), 'claims-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true })
  })
  // It only computes, and has no time limit.
  acceptRealTime('processes')
  await promisify(execFile)(process.execPath, ['test/renderer/claims/lab/simulate.mjs', folder, ...names])
  return (name) => deserialize(readFileSync(join(folder, name))) as SimulatedRun
}
