#!/usr/bin/env node
/**
 * The command `dingo-sandbox`, also `npx .` in a checkout. Without a command, it opens the screens, as `npm start` does.
 */
import '../launcher/require-node.mjs'

const args = process.argv.slice(2)
const [first] = args
const isOption = first?.startsWith('--') && first !== '--help' && first !== '--version'
// Names of files and links have one of these characters, those of commands have none.
const opensScreens = first === undefined || isOption || /[.:/\\]/.test(first)

async function openScreens() {
  const { launch } = await import('../launcher/launch.mjs')
  process.exitCode = await launch(args)
}

/** Builds the program only if there is no build at all: a command must not change while a script uses it. */
async function runCommand() {
  // `import` would load every part of these modules, which takes a fifth of the time of `--version`.
  const { existsSync } = process.getBuiltinModule('node:fs')
  const modules = process.getBuiltinModule('node:module')
  const program = '../../out/main/dingo-sandbox.cjs'
  // A build writes the page last.
  if (![program, '../../out/renderer/index.html'].every((path) => existsSync(new URL(path, import.meta.url)))) {
    // Tab must not start a build.
    if (first === '__complete') return
    const { buildWhenStale } = await import('../launcher/build.mjs')
    await buildWhenStale({ anyBuildWillDo: true })
  }
  modules.createRequire(import.meta.url)(program)
}

const end = opensScreens ? openScreens() : runCommand()
end.catch((error) => {
  console.error(error.stack)
  process.exitCode = 1
})
