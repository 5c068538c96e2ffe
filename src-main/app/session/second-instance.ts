import { resolve } from 'node:path'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import { isLink } from '#tools/lab/common/links'
import type { StartOptions } from '../options/screen-arguments'
import type { Sandbox } from './open-sandbox'
import { resolveItem, openAtStart, buildOpenRequest, type StartContext } from './start-options'

const FOCUSED_MESSAGE = 'Its window was brought to the front.'

/** The running program, to which a second instance has passed its arguments. */
export interface PrimaryInstance {
  /** A signal that aborts when the program quits. */
  readonly stopping: AbortSignal
  /** Returns whether another cluster may open, after asking the user if typed text would be lost. */
  readonly mayChangeCluster: () => Promise<boolean>
}

/**
 * Opens the file, link or workspace that a second instance names. A saved cluster replaces the open one, as in the
 * menu. A workspace does not, because clients may be using the open cluster.
 * @param startContext the environment and folders of the second instance
 * @returns a sentence for the second instance to print
 * @throws SandboxError CLUSTER_ALREADY_OPEN, CANCELLED if the program quits or the user keeps the typed text; the
 * errors of openAtStart
 */
export async function openForSecondInstance(
  sandbox: Pick<Sandbox, 'session' | 'files' | 'ownEngines'>,
  options: StartOptions,
  startContext: StartContext,
  program: PrimaryInstance,
): Promise<string> {
  const { item, workspace, ephemeral, shapesCluster } = options
  const { session } = sandbox
  if (program.stopping.aborted)
    throw new SandboxError('CANCELLED', text('sessionErrors.isQuitting'), { advice: text('advice.soon') })
  if (options['allow-other-accounts'])
    throw new SandboxError(
      'INVALID_ARGUMENT',
      text('programErrors.onlyAtFirstStart', { option: 'allow-other-accounts' }),
    )
  if (item !== undefined) {
    // The threads of the Lab got their engines at the start.
    if (options.labEngines !== undefined) {
      const option = options.labEngines.engine === undefined ? 'add-engine' : 'engine'
      throw new SandboxError('INVALID_ARGUMENT', text('programErrors.onlyAtFirstStart', { option }))
    }
    const pathOrLink = resolveItem(startContext, item)
    await openItem(sandbox, pathOrLink, program)
    return `It has opened ${isLink(item) ? 'the link' : pathOrLink}.`
  }
  if (options['no-cluster'] || (workspace === undefined && !ephemeral && !shapesCluster)) return FOCUSED_MESSAGE
  const { where } = await buildOpenRequest(session, options, startContext)
  const directory = where.kind === 'directory' ? resolve(where.directory) : undefined
  if (directory !== undefined && (await session.hasOpen(directory)) && !shapesCluster) {
    return `Its window shows the cluster in ${directory}.`
  }
  if (session.view.remote?.lab !== undefined || session.view.phase === 'closed') await confirmClusterChange(program)
  await openAtStart(sandbox, options, startContext, program.stopping)
  return `It opens ${directory === undefined ? 'a temporary cluster' : `the cluster in ${directory}`}.`
}

/**
 * Opens a file or link in the running program. The program also shows any error to the user.
 * @param item an absolute path in the system's notation, or a link
 * @throws SandboxError as {@link openForSecondInstance}
 */
export async function openItem(
  { session, files }: Pick<Sandbox, 'session' | 'files'>,
  item: string,
  primaryInstance: PrimaryInstance,
): Promise<void> {
  await files.openItem(item, async (kind) => {
    // Opening a run closes the Lab's cluster, if the screens are showing that.
    const replacesScreens = kind === 'savedCluster' || (kind === 'run' && session.view.remote?.lab !== undefined)
    if (replacesScreens) await confirmClusterChange(primaryInstance)
  })
}

async function confirmClusterChange({ mayChangeCluster }: PrimaryInstance): Promise<void> {
  if (await mayChangeCluster()) return
  throw new SandboxError('CANCELLED', text('sessionErrors.unsavedChanges'), {
    advice: text('advice.saveChanges'),
  })
}
