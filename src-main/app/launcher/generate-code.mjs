import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fingerprint, GENERATED_FOLDER, projectDir, runStep } from './build.mjs'
import { withLock } from './lock.mjs'

/**
 * Generates the protobuf code, unless it is up to date.
 *
 * @throws {Error} if a source is invalid, or the generator is not installed
 */
export async function generateCode() {
  const stampPath = join(projectDir, GENERATED_FOLDER, '.fingerprint')
  // The lock file names the version of the generator.
  const readFingerprint = () =>
    fingerprint([
      'proto',
      'package-lock.json',
      'src-main/app/launcher/protoc-plugin.mjs',
      'src-main/database/rpc/descriptor-columns.json',
    ])
  const isFresh = () => existsSync(stampPath) && readFileSync(stampPath, 'utf8') === readFingerprint()
  if (isFresh()) return
  mkdirSync(join(projectDir, 'out'), { recursive: true })
  await withLock(join(projectDir, 'out/.generate-lock'), async () => {
    if (isFresh()) return
    const inputFingerprint = readFingerprint()
    console.error('Generating the protobuf code from proto/.')
    await runStep(
      ['node_modules/@bufbuild/buf/bin/buf', 'generate', '--template', 'proto/buf.gen.yaml'],
      'buf could not generate the code for proto/. Fix the error above, then run: npm run generate',
    )
    writeFileSync(stampPath, inputFingerprint)
  })
}
