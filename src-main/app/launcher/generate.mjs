/**
 * Generates `src-main/database/rpc/generated` from `proto/`, unless it is up to date. It runs when it is imported: the configurations of the build
 * and of the tests import it, so that both work in a fresh clone.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fingerprint, projectDir } from './build.mjs'
import { withLock } from './lock.mjs'

/** The lock file names the version of the generator. */
const INPUTS = [
  'proto',
  'src-main/app/launcher/generate-code.mjs',
  'src-main/app/launcher/describe-protos.mjs',
  'package-lock.json',
]

const generated = join(projectDir, 'src-main/database/rpc/generated')
const stamp = join(generated, '.fingerprint')
const isFresh = () => existsSync(stamp) && readFileSync(stamp, 'utf8') === fingerprint(INPUTS)

if (!isFresh()) {
  mkdirSync(join(projectDir, 'out'), { recursive: true })
  await withLock(join(projectDir, 'out/.generate-lock'), async () => {
    if (!isFresh()) await generate()
  })
}

async function generate() {
  console.error('Generating the protobuf code from proto/.')
  const sources = fingerprint(INPUTS)
  const { generateCode } = await import('./generate-code.mjs')
  generateCode(join(projectDir, 'proto'), generated)
  writeFileSync(stamp, sources)
}
