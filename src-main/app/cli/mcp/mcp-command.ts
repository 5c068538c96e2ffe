import { WEBSITE_URL } from '#app/browser/common/website'
import { omitOptions } from '#app/options/option-table'
import { usageError } from '#app/options/parse-options'
import { EXECUTABLE_PREFIX } from '#database/cluster/engines/user-engine'
import { refuseUnusedSettings } from '../cluster/engine-option'
import { defineCommand, exitStatus } from '../command'
import { allowOption, parseNamedEngine, setOption } from '../engine/engine-command'
import { clusterOptions } from '../options'

/** The `mcp` command, which serves the Model Context Protocol to an AI assistant. */
export const mcpCommand = defineCommand({
  details: `Your assistant starts this command, and speaks the Model Context Protocol (MCP)
on its standard input and output. It can then examine the cluster, search for
bugs in the Lab, and test the raw engine or Engine that you name here. It cannot
change anything, and cannot name a file or a command.

Claude Code:
  claude mcp add dingodb -- dingo-sandbox mcp
Codex:
  codex mcp add dingodb -- dingo-sandbox mcp
Claude Desktop (claude_desktop_config.json), Cursor (.cursor/mcp.json), and
Gemini CLI (.gemini/settings.json):
  { "mcpServers": { "dingodb":
    { "command": "dingo-sandbox", "args": ["mcp"] } } }
VS Code (.vscode/mcp.json):
  { "servers": { "dingodb":
    { "type": "stdio", "command": "dingo-sandbox", "args": ["mcp"] } } }

Add options after "mcp". Use absolute paths: it may start in any folder.
In a checkout, run "npm link" first. Then ask: What is wrong with my cluster?`,
  exitStatusHelp: '0 the assistant has disconnected, 2 wrong usage.',
  options: {
    ...omitOptions(clusterOptions, 'json'),
    rows: { help: 'also return keys and values, and find rows by their values; text in them can mislead an assistant' },
    engine: {
      placeholder: 'FILE',
      help: `the raw engine, which stores bytes, or the Engine, which serves regions, that it may test; also "${EXECUTABLE_PREFIX}COMMAND"`,
    },
    ...setOption,
    ...allowOption,
    website: { placeholder: 'URL', help: 'links to runs open this copy of the website, not the window' },
  },
  async run(options, context) {
    options.expectPositionals()
    const engine = options.engine
    const settings = {
      options,
      showsRows: options.rows,
      engine: engine === undefined ? undefined : parseNamedEngine(engine, options),
      website: websiteOf(options.website),
    }
    refuseUnusedSettings(options, [settings.engine?.spec])
    const { serveMcp } = await import('./serve-mcp')
    await serveMcp(context, settings)
    return exitStatus.ok
  },
})

function websiteOf(url: string | undefined): string | undefined {
  if (url === undefined) return WEBSITE_URL
  if (!/^https?:\/\/\S+$/.test(url)) throw usageError(`--website must begin with https:// or http://, but is "${url}".`)
  return url.replace(/#.*/, '')
}
