#!/usr/bin/env node
/* eslint-disable @typescript-eslint/no-require-imports -- Starting the loader of ES modules would delay each command and each Tab. */
/**
 * The command `dingo-sandbox`, also `npx .` in a checkout. Without a command, it opens the screens, as `npm start` does.
 */
// The parent may end while the program loads, and an orphan gets another one. cluster/watch-parent.ts needs the first.
Object.assign(process, { firstParentId: process.ppid })
require('../launcher/require-node.cjs')
const { existsSync } = require('node:fs')
const { join } = require('node:path')

const args = process.argv.slice(2)
const [first] = args
// Names of files and links have one of these characters, those of commands have none.
const FILE_OR_LINK = /[.:/\\]/

/** Whether the line has no command. Node 12 must be able to parse this file, so it has no `?.`. */
async function opensScreens() {
  if (first === undefined) return true
  if (!first.startsWith('--') || first === '--help' || first === '--version') return FILE_OR_LINK.test(first)
  const { screenOptions } = await import('../options/start-options.mjs')
  const takesValue = (arg) =>
    Object.entries(screenOptions).some(
      ([name, { placeholder, choices }]) => arg === `--${name}` && (placeholder || choices),
    )
  return !args.some((arg, at) => /^[^-]/.test(arg) && !FILE_OR_LINK.test(arg) && !takesValue(args[at - 1]))
}

async function openScreens() {
  const { launch } = await import('../launcher/launch.mjs')
  process.exitCode = await launch(args)
}

/** Runs a command. It builds the program only if there is no build at all: a command must not change while a script uses it. */
async function runCommand() {
  const program = '../../../out/main/dingo-sandbox.cjs'
  // A build writes index.html last, so that file shows that the build is complete.
  if (![program, '../../../out/renderer/index.html'].every((path) => existsSync(join(__dirname, path)))) {
    // Tab must not start a build.
    if (first === '__complete') return
    const { buildWhenStale } = await import('../launcher/build.mjs')
    await buildWhenStale({ anyBuildWillDo: true })
  }
  require(program)
}

opensScreens()
  .then((isScreens) => (isScreens ? openScreens() : runCommand()))
  .catch((error) => import('../launcher/print.mjs').then(({ printFailure }) => printFailure(error)))
