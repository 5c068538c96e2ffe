/** The entry of npm's `prepare` script. It generates the code after `npm ci` in a clone. */
import { existsSync } from 'node:fs'

// `npx .` runs this script, too, and would exit without a word if it failed. The npm package has no sources.
if (process.env.npm_command !== 'exec' && existsSync('src-renderer')) {
  import('./require-node.cjs')
    .then(async () => (await import('./build.mjs')).generate())
    .catch((error) => {
      console.error(error.stack)
      process.exitCode = 1
    })
}
