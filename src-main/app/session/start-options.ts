import { resolve } from 'node:path'
import { SandboxError } from '#base/errors/sandbox-error'
import { MAX_BASE_PORT } from '#database/cluster/cluster-ports'
import { TOPOLOGY_LIMITS } from '#database/cluster/cluster-topology'
import { rawEngineNames } from '#database/cluster/engines/raw-engine-registry'
import { nodeIsolations } from '#database/cluster/node/containers/node-handle'
import { parseKeepVersions } from '#database/cluster/node/keep-versions'
import { defaultWorkspaceDirectory, namedWorkspaceDirectory } from '#database/cluster/workspace/workspace'
import { text } from '#locales/app/text'
import type { Sentences } from '#locales/text'
import { isLabLink, isLink, parseLinkAddress, OPERATIONS_ADDRESS } from '#tools/lab/common/links'
import type { Sandbox } from './open-sandbox'
import type { Session } from './session'
import type { OpenRequest, TrustedOpenRequest } from './session-view'

/** The command-line options that say what the program opens when it starts. */
export interface StartOptions extends Omit<OpenRequest, 'where'> {
  /** The workspace folder, which may be relative to the working directory. */
  readonly workspace: string | undefined
  readonly isEphemeral: boolean
  /** The modules of the Engines to add, whose paths may be relative to the working directory. */
  readonly addedEngines?: readonly string[] | undefined
  /** A link, or a file to open instead of a cluster. Its path may be relative to the working directory. */
  readonly item: string | undefined
  /** Whether to open a cluster, which `--no-cluster` turns off. */
  readonly opensCluster: boolean
  /** Whether the program's ports serve other accounts, for each cluster that it opens later. */
  readonly allowOtherAccounts?: boolean | undefined
}

/** The start options, in the form that Node's `parseArgs` takes. */
export const startOptionTypes = {
  workspace: { type: 'string' },
  ephemeral: { type: 'boolean' },
  'no-cluster': { type: 'boolean' },
  coordinators: { type: 'string' },
  stores: { type: 'string' },
  engine: { type: 'string' },
  'add-engine': { type: 'string', multiple: true },
  isolation: { type: 'string' },
  'base-port': { type: 'string' },
  'keep-versions': { type: 'string' },
  'allow-other-accounts': { type: 'boolean' },
} as const

/**
 * Validates the option values and the positional argument from `parseArgs`, and returns them as start options.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function readStartOptions(values: Readonly<Record<string, unknown>>, item?: string): StartOptions {
  const textOption = (name: keyof typeof startOptionTypes) => {
    const value = values[name]
    return typeof value === 'string' && value !== '' ? value : undefined
  }
  const integerOption = (name: keyof typeof startOptionTypes, min: number, max: number) => {
    const value = textOption(name)
    if (value === undefined) return undefined
    if (/^\d{1,6}$/.test(value) && Number(value) >= min && Number(value) <= max) return Number(value)
    throw usageError(text('commandErrors.invalidInteger', { name, min, max, given: value }))
  }
  const choiceOption = <Choice extends string>(name: keyof typeof startOptionTypes, choices: readonly Choice[]) => {
    const value = textOption(name)
    const choice = choices.find((each) => each === value)
    if (choice === value) return choice
    throw usageError(text('commandErrors.notOneOf', { name, choices: choices.join(', '), value: String(value) }))
  }
  for (const name of ['workspace', 'add-engine', 'test-engine', 'user-data-dir'])
    if ([values[name]].flat().includes('-')) throw usageError(text('commandErrors.needsPath', { name: `--${name}` }))
  const workspace = textOption('workspace')
  const isEphemeral = values['ephemeral'] === true
  if (isEphemeral && workspace !== undefined)
    throw usageError(text('commandErrors.notCombined', { option: 'ephemeral', other: 'workspace' }))
  const other = Object.keys(startOptionTypes).find(
    (name) => name !== 'no-cluster' && name !== 'allow-other-accounts' && values[name] !== undefined,
  )
  if (values['no-cluster'] === true && other !== undefined)
    throw usageError(text('commandErrors.notCombined', { option: 'no-cluster', other }))
  // A file opens instead of a cluster, so the option would have no effect.
  if (item && !isLink(item) && other !== undefined)
    throw usageError(text('commandErrors.optionWithFile', { option: other, file: item }))
  const coordinators = integerOption('coordinators', 1, TOPOLOGY_LIMITS.coordinators)
  const stores = integerOption('stores', 1, TOPOLOGY_LIMITS.stores)
  const keepVersions = textOption('keep-versions')
  const addedEngines = [values['add-engine']]
    .flat()
    .filter((path): path is string => typeof path === 'string' && path !== '')
  return {
    workspace,
    isEphemeral,
    item: item === '' ? undefined : item,
    opensCluster: values['no-cluster'] !== true,
    ...(values['allow-other-accounts'] === true && { allowOtherAccounts: true }),
    topology: {
      ...(coordinators === undefined ? {} : { coordinators }),
      ...(stores === undefined ? {} : { stores }),
    },
    engine: choiceOption('engine', rawEngineNames),
    addedEngines: addedEngines.length === 0 ? undefined : addedEngines,
    isolation: choiceOption('isolation', nodeIsolations),
    basePort: integerOption('base-port', 0, MAX_BASE_PORT),
    keepVersionsMs: keepVersions === undefined ? undefined : parseKeepVersions(keepVersions),
  }
}

/** Creates the INVALID_ARGUMENT error for a wrong command line. */
export function usageError(problem: Sentences, advice: Sentences = text('commandErrors.seeHelp')): SandboxError {
  return new SandboxError('INVALID_ARGUMENT', problem, { advice })
}

/** The environment in which the program was started. Its directories are absolute, in the system's notation. */
export interface StartContext {
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly workingDirectory: string
  readonly userDataDirectory: string
}

/** Resolves an argument to the link or absolute path that {@link FileOpener.openItem} takes. */
export const resolveItem = ({ workingDirectory }: Pick<StartContext, 'workingDirectory'>, item: string): string =>
  isLink(item) ? item : resolve(workingDirectory, item)

/**
 * Returns the request that opens the workspace in the options, or else the last one used, or else the default one.
 * @throws SandboxError DISK_IO
 */
export async function buildOpenRequest(
  session: Session,
  {
    workspace,
    isEphemeral,
    topology,
    engine,
    isolation,
    basePort,
    keepVersionsMs,
    addedEngines: modules,
  }: StartOptions,
  { environment, workingDirectory, userDataDirectory }: StartContext,
): Promise<TrustedOpenRequest> {
  const addedEngines = modules?.map((path) => resolve(workingDirectory, path))
  const clusterOptions = { topology, engine, addedEngines, isolation, basePort, keepVersionsMs, exampleTable: true }
  if (isEphemeral) return { where: { kind: 'ephemeral' }, ...clusterOptions }
  const directory =
    namedWorkspaceDirectory({ option: workspace, environment, workingDirectory }) ??
    // Unusable folders count, too, so that the user learns why they do not open.
    (await session.recent()).find(({ state }) => state !== 'missing')?.directory ??
    defaultWorkspaceDirectory(userDataDirectory)
  return { where: { kind: 'directory', directory }, ...clusterOptions }
}

/**
 * Opens the file, link or cluster that the start options name.
 * @throws SandboxError CANCELLED if `quitSignal` has aborted; the errors of Session.open or FileOpener.openItem
 */
export async function openAtStart(
  { session, files, ownEngines }: Pick<Sandbox, 'session' | 'files' | 'ownEngines'>,
  options: StartOptions,
  startContext: StartContext,
  quitSignal: AbortSignal,
): Promise<void> {
  const { item } = options
  if (item !== undefined) {
    await files.openItem(resolveItem(startContext, item))
    // Only links need a cluster as well, except those to the Lab or to engine operations.
    if (!isLink(item) || isLabLink(item)) return
    if (parseLinkAddress(item)?.startsWith(OPERATIONS_ADDRESS) === true) return
  }
  if (!options.opensCluster) return
  const request = await buildOpenRequest(session, options, startContext)
  // If the program is already quitting, nothing would close the cluster.
  if (quitSignal.aborted) throw new SandboxError('CANCELLED', text('sessionErrors.quitBeforeOpen'))
  await session.open(request)
  // The user has named these files, so the Workbench may test them, and Live may open them in an editor.
  for (const module of request.addedEngines ?? []) ownEngines.add({ module })
}
