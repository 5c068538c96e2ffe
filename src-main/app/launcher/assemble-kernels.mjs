import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import loadWabt from 'wabt'

/**
 * Assembles WebAssembly text, and writes `kernels.ts`, which exports the bytes of each module.
 *
 * @param {Record<string, string>} sources the path of each `.wat` file, by the name of its export
 * @param {string} targetFolder
 * @throws Error for invalid files
 */
export async function assembleKernels(sources, targetFolder) {
  const wabt = await loadWabt()
  const lines = Object.entries(sources).map(([name, path]) => {
    const module = wabt.parseWat(path, readFileSync(path, 'utf8'))
    module.validate()
    return `export const ${name} = Uint8Array.of(${module.toBinary({}).buffer.join(', ')})\n`
  })
  mkdirSync(targetFolder, { recursive: true })
  writeFileSync(join(targetFolder, 'kernels.ts'), lines.join(''))
}
