/** The entry of `npm run dist`: builds installers for this system, or with `--dir` only the folder with the program. */
import '../src-main/app/launcher/require-node.cjs'

import('./build-installers.mjs')
  .then(({ buildInstallers }) => buildInstallers(process.argv.slice(2)))
  .then((status) => {
    process.exitCode = status
  })
  .catch((error) => {
    console.error(error.stack)
    process.exitCode = 1
  })
