/**
 * The entry of npm's `prepare` script. After `npm ci` in a clone, it only generates the code. If another project
 * installs the clone, from a git URL or a folder, it builds the program, because npm runs no `prepack` then.
 */
import { existsSync, realpathSync } from 'node:fs'

const { env } = process
const installingProject = env.npm_config_local_prefix || env.INIT_CWD || '.'
// For a git URL, npm first runs `npm install` in its own clone, and only this variable marks that installation.
const isDependency = env._PACOTE_NO_PREPARE_ !== undefined || realpathSync(installingProject) !== realpathSync('.')

// `npx .` runs this script, too, and would exit without a word if it failed. The npm package has no sources.
if (env.npm_command !== 'exec' && existsSync('src-renderer')) {
  import('./require-node.cjs')
    .then(() => import('./build.mjs'))
    .then(({ buildWhenStale, generate }) => (isDependency ? buildWhenStale({ anyPackagesWillDo: true }) : generate()))
    .catch((error) => {
      console.error(error.stack)
      process.exitCode = 1
    })
}
