import { resolve } from 'node:path'
import { SandboxError } from '#base/errors/sandbox-error'
import { parseKeepVersions } from '#database/cluster/node/keep-versions'
import { defaultWorkspaceDirectory, namedWorkspaceDirectory } from '#database/cluster/workspace/workspace'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { text } from '#locales/app/text'
import { isLabLink, isLink, parseLinkAddress, OPERATIONS_ADDRESS } from '#tools/lab/common/links'
import type { StartOptions } from '../options/screen-arguments'
import type { Sandbox } from './open-sandbox'
import type { Session } from './session'
import type { TrustedOpenRequest } from './session-view'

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
  options: StartOptions,
  { environment, workingDirectory, userDataDirectory }: StartContext,
): Promise<TrustedOpenRequest> {
  const { coordinators, stores, engine, 'add-engine': modules = [], 'keep-versions': keepVersions } = options
  const clusterOptions = {
    topology: { ...(coordinators && { coordinators }), ...(stores && { stores }) },
    engine:
      engine === undefined
        ? undefined
        : (rawEngineNames.find((name) => name === engine) ?? { module: resolve(workingDirectory, engine) }),
    addedEngines: modules.length === 0 ? undefined : modules.map((path) => resolve(workingDirectory, path)),
    isolation: options.isolation,
    basePort: options['base-port'],
    keepVersionsMs: keepVersions === undefined ? undefined : parseKeepVersions(keepVersions),
    exampleTable: true,
  } satisfies Partial<TrustedOpenRequest>
  if (options.ephemeral) return { where: { kind: 'ephemeral' }, ...clusterOptions }
  const directory =
    namedWorkspaceDirectory({ option: options.workspace, environment, workingDirectory }) ??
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
  if (options['no-cluster']) return
  const request = await buildOpenRequest(session, options, startContext)
  // If the program is already quitting, nothing would close the cluster.
  if (quitSignal.aborted) throw new SandboxError('CANCELLED', text('sessionErrors.quitBeforeOpen'))
  if (typeof request.engine === 'object') ownEngines.add(request.engine)
  await session.open(request)
  // The user has named these files, so the Workbench may test them, and Live may open them in an editor.
  for (const module of request.addedEngines ?? []) ownEngines.add({ module })
}
