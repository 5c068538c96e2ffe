// The options that many commands share.

import { omitOptions, type Option, type OptionTable } from '../options/option-table'
import type { Options } from '../options/parse-options'

export const helpOption = { help: { help: 'print this' } } as const satisfies OptionTable

/** The option `--json` of commands that print one result. */
export const jsonOption = { json: { help: 'print JSON instead of text' } } as const satisfies OptionTable

/** The option `--schema` of commands that name a table. */
export const schemaOption = {
  schema: {
    placeholder: 'NAME',
    help: 'the schema of the table (default: DINGO)',
  },
} as const satisfies OptionTable

/** The options of commands that read from a cluster. */
export const clusterOptions = {
  coordinators: {
    placeholder: 'HOST:PORT,...',
    help: 'the coordinators of the cluster; also: DINGO_SANDBOX_COORDINATORS (default: 127.0.0.1:22001)',
  },
  node: {
    placeholder: 'HOST:PORT,...',
    help: 'any nodes of the cluster; a store is enough for reading, even if the coordinators are down',
  },
  connection: { placeholder: 'NAME', help: 'a connection that was saved in the window, instead of --coordinators' },
  ssh: { placeholder: 'HOST', help: 'connect through this SSH host, a name or an alias of your SSH configuration' },
  address: {
    placeholder: 'HOST:PORT=HOST:PORT',
    repeatable: true,
    help: 'use another address for a node whose own address cannot be reached from here; also HOST=HOST for all ports, or HOST:FIRST-LAST=HOST:FIRST-LAST',
  },
  timeout: {
    placeholder: 'MS',
    range: [1, 86_400_000],
    help: "time limit in ms (default: 10000, or 30000 to create or drop something, or to read all regions). Without it, scans, exports and imports wait for DingoDB's elections",
  },
  saved: { placeholder: 'FILE', help: 'read a file of "snapshot save" instead of a running cluster' },
  folder: {
    placeholder: 'FOLDER',
    repeatable: true,
    help: 'read the folder of a stopped store or coordinator, or a workspace, instead of a running cluster',
  },
  ...jsonOption,
} as const satisfies OptionTable

/** The options of commands that can change a cluster. */
export const writingOptions = omitOptions(clusterOptions, 'connection', 'saved', 'folder')

/** Whether a command's option is one of {@link clusterOptions}, and not another one with its name. */
export const isClusterOption = (option: Option): boolean =>
  Object.entries(clusterOptions).some(([name, { help }]) => name === option.name && help === option.help)

/** The options of a command that prints text or JSON. */
export type JsonOptions = Options<typeof jsonOption>

/** The options that decide how a command reaches its cluster and its table. Each command has some of them. */
export type ReachOptions = Options<
  unknown,
  typeof clusterOptions &
    Record<'table' | 'schema', { placeholder: 'NAME' }> & {
      output: { placeholder: 'FILE' }
      hex: unknown
      'retry-unknown': unknown
    }
>

/** Splits a list at its commas, or at the spaces that PowerShell puts in their place if the list is not quoted. */
export const splitList = (list: string): readonly string[] => list.trim().split(/\s*,\s*|\s+/)

/** The option of the commands whose calls need the secrets of nodes. */
export const secretFileOption = {
  'secret-file': {
    placeholder: 'FILE',
    help: 'needed for nodes of a test, or of another account or machine: joined copies of the file "secret" in their folders',
  },
} as const satisfies OptionTable
