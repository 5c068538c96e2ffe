/**
 * Generates the protobuf code from `proto/` and the WebAssembly of the vector index, unless they are up to date. It runs when it is
 * imported: the configurations of the build and of the tests import it, so that both work in a fresh clone.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fingerprint, projectDir } from './build.mjs'
import { withLock } from './lock.mjs'

const SQUARES = 'src-main/database/vector-index/sum-of-squares.wat'
const PRODUCTS = 'src-main/database/vector-index/dot-product.wat'

await generateWhenStale(
  'src-main/database/rpc/generated',
  ['proto', 'src-main/app/launcher/generate-code.mjs', 'src-main/app/launcher/describe-protos.mjs'],
  async (target) => {
    console.error('Generating the protobuf code from proto/.')
    const { generateCode } = await import('./generate-code.mjs')
    generateCode(join(projectDir, 'proto'), target)
  },
)

await generateWhenStale(
  'src-main/database/vector-index/generated',
  [SQUARES, PRODUCTS, 'src-main/app/launcher/assemble-kernels.mjs'],
  async (target) => {
    const { assembleKernels } = await import('./assemble-kernels.mjs')
    const sources = { sumOfSquaresWasm: join(projectDir, SQUARES), dotProductWasm: join(projectDir, PRODUCTS) }
    await assembleKernels(sources, target)
  },
)

/**
 * Generates a folder if it is missing, or if its inputs have changed.
 *
 * @param {string} folder relative to the project, like the inputs
 * @param {readonly string[]} inputs
 * @param {(target: string) => Promise<void>} generate gets the absolute path of the folder
 */
async function generateWhenStale(folder, inputs, generate) {
  const target = join(projectDir, folder)
  const stamp = join(target, '.fingerprint')
  // The lock file names the versions of the generators.
  const current = () => fingerprint([...inputs, 'package-lock.json'])
  const isFresh = () => existsSync(stamp) && readFileSync(stamp, 'utf8') === current()
  if (isFresh()) return
  mkdirSync(join(projectDir, 'out'), { recursive: true })
  await withLock(join(projectDir, 'out/.generate-lock'), async () => {
    if (isFresh()) return
    const sources = current()
    await generate(target)
    writeFileSync(stamp, sources)
  })
}
