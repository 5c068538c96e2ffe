import { defineCommand } from '../command'
import { clusterOptions } from '../options'
import { shellHelp } from './shell-help'

/** The `shell` command, which reads commands at a prompt and keeps its connection between them. */
export const shellCommand = defineCommand({
  details: `The options apply to all commands in the shell. If no cluster is running, the
shell offers to start one.

${shellHelp}

Commands from a pipe run without prompts. The first one that fails ends the
shell with its exit status; only a get that finds nothing lets it continue.`,
  options: clusterOptions,
  async run(options, context) {
    options.expectPositionals()
    return context.runShell(options)
  },
})
