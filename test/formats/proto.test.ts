import { spawnSync } from 'node:child_process'
import { cp, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'

/** All messages that main has had. A file, because a shallow clone has no history to compare with. */
const IMAGE = join(import.meta.dirname, 'proto.binpb.gz')
const PROTO = join(projectDirectory, 'proto')
const CONFIG = JSON.stringify({ version: 'v2', breaking: { use: ['WIRE'] } })

const buf = (cwd: string, ...args: readonly string[]) =>
  spawnSync(process.execPath, [join(projectDirectory, 'node_modules/@bufbuild/buf/bin/buf'), ...args], { cwd })

function breakingChanges(folder: string): string {
  const { status, stdout, stderr } = buf(folder, 'breaking', '--against', IMAGE, '--config', CONFIG)
  return status === 0 ? '' : `status ${status}: ${String(stdout)}${String(stderr)}`
}

it('reads all records that were stored with an earlier proto/', async () => {
  expect(breakingChanges(PROTO)).toBe('')
  // Only a compatible change gets this far, so an update cannot hide a breaking one.
  const { status, stdout: image } = buf(PROTO, 'build', '--exclude-source-info', '--output', '-')
  expect(status).toBe(0)
  if (process.env['UPDATE_PROTO_IMAGE'] === '1') await writeFile(IMAGE, gzipSync(image))
  const advice = 'proto/ has grown. To protect the additions, run this test with UPDATE_PROTO_IMAGE=1'
  expect(gunzipSync(await readFile(IMAGE)).equals(image), advice).toBe(true)
})

it('notices a stored field that gets another number or type', async () => {
  const folder = await temporaryDiskDirectory('dingo-proto-')
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  await cp(PROTO, folder, { recursive: true })
  const path = join(folder, 'sandbox', 'storage.proto')
  const source = await readFile(path, 'utf8')
  await writeFile(path, source.replace('= 1005;', '= 1999;').replace(/\w+ (safe_point = 1004)/, 'string $1'))
  expect(breakingChanges(folder)).toMatch(/"1005".*was deleted[^]*"1004".*changed type/)
})
