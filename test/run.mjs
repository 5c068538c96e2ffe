// `npm test`: builds, then runs the tests that can run on this machine, in a virtual display where there is no other.
// `npm run test:slow` runs `*.slow.test.ts`, and `npm run test:real` runs `*.real.test.ts`.
// What could not run is listed with its reason. Arguments go to vitest.
//
// An old Node must be able to parse the modules that are imported before its version is checked.

const OLDEST_NODE = [20, 19]

/** Ends the run with a sentence instead of a stack trace. */
function refuse(sentence) {
  console.error(sentence)
  console.log('0 passed, 1 failed')
  process.exit(1)
}

const [major, minor] = process.versions.node.split('.').map(Number)
if (major < OLDEST_NODE[0] || (major === OLDEST_NODE[0] && minor < OLDEST_NODE[1])) {
  refuse(
    `The tests need Node ${OLDEST_NODE.join('.')} or newer, and this is Node ${process.versions.node}. ` +
      'Install a current one from nodejs.org, or with a version manager: nvm install 22',
  )
}

// A promise chain, because a top-level await is a syntax error to the Nodes that were just turned away.
import('./support/run-tests.mjs')
  .then(({ runTests }) => runTests(process.argv.slice(2)))
  .then((status) => {
    process.exitCode = status
  })
  .catch((error) => {
    refuse(error.stack)
  })
