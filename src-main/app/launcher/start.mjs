/** The entry of `npm start` and `npm run dev`. The launcher is plain JavaScript, because it runs before anything is built. */
import './require-node.cjs'

import('./launch.mjs')
  .then(({ launch }) => launch(process.argv.slice(2)))
  .then((status) => {
    process.exitCode = status
  })
  .catch((error) => import('./print.mjs').then(({ printFailure }) => printFailure(error)))
