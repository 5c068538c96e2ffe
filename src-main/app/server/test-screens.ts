// The screens of `cluster.watch()`: the program's own session and server, on a cluster that a test owns.

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { inspect } from 'node:util'
import { realEnv } from '#base/env/real/real-env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { LoggedEvent } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { NodeEntries } from '#database/cluster/cluster-options'
import { program } from '#database/cluster/program'
import { openRealCluster } from '#database/cluster/real-cluster-parts'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import type { CausedEvent } from '#database/tracing/events/event-source'
import { createApi } from '../api/api'
import { assetsOnDisk } from '../api/assets'
import type { Machine } from '../session/machine'
import { createNativeMachine } from '../session/native-machine'
import { openSandbox } from '../session/open-sandbox'
import { listenHttp } from './http-server'
import { STOP_NOTICE_DELAY_MS } from './serve'

export interface TestScreens {
  /** Returns the one-time URL that opens the page in a browser. It changes after each use. */
  address(): string
  /** Prints the address, and resolves when the user lets the test continue, or the screens close. */
  waitForUser(): Promise<void>
  /** Closes the server and deletes its files. The cluster keeps running. */
  close(): Promise<void>
}

interface WatchedCluster {
  readonly host: ClusterHost
  /** The host's events so far, for Session.borrow. */
  readonly events: ReadonlyArray<CausedEvent<LoggedEvent>>
  readonly entries: NodeEntries
  readonly allowOtherAccounts: boolean | undefined
}

// Test runners hold back the output of `console` until the test has ended.
const print = (line: string) => void process.stderr.write(`${line}\n`)

/**
 * Serves the screens on a free port of 127.0.0.1. Their preferences and logs are in a temporary folder.
 * @throws SandboxError DISK_IO, after which nothing is left
 */
export async function openTestScreens(cluster: WatchedCluster): Promise<TestScreens> {
  const closeSteps: Array<() => unknown> = []
  // Each step runs even if an earlier one fails.
  const close = async (): Promise<void> => {
    const step = closeSteps.pop()
    if (step !== undefined) await Promise.resolve().then(step).finally(close)
  }
  try {
    const userDataDirectory = await mkdtemp(join(tmpdir(), `${program.name}-screens-`))
    closeSteps.push(() => rm(userDataDirectory, { recursive: true, force: true, maxRetries: 5 }))
    const sandbox = await openSandbox(machineOf(cluster), { userDataDirectory })
    closeSteps.push(sandbox.close)
    const { env, session } = sandbox
    session.borrow(cluster.host, resolve(cluster.host.directory), cluster.events)
    const assets = assetsOnDisk(env.disk, toDiskPath(join(__dirname, '..', 'renderer')))
    const api = createApi({ sandbox, assets, report: (error, where) => print(`${where}: ${inspect(error)}`) })
    closeSteps.push(api.close)
    const server = await listenHttp(api, {
      bindHost: '127.0.0.1',
      port: 0,
      allowOtherAccounts: cluster.allowOtherAccounts,
      // A waiting test cannot ask for the next address.
      onNewAddress: (address) => session.view.test?.isWaiting && print(`To use another browser, open ${address}`),
    })
    // The pages leave before the session closes, so that they keep the cluster's last state.
    closeSteps.push(server.close, () => api.announceStop() && env.clock.sleep(STOP_NOTICE_DELAY_MS))
    return {
      address: () => server.address,
      waitForUser() {
        print(`The test waits until you click "Continue the test" at ${server.address}`)
        return session.waitForUser()
      },
      close,
    }
  } catch (thrown) {
    await close().catch(() => undefined)
    throw SandboxError.from(thrown, 'DISK_IO')
  }
}

/** Returns a machine that knows no folder of the user, even if the page starts a lesson's cluster. */
function machineOf({ entries }: WatchedCluster): Machine {
  const env = realEnv()
  return {
    ...createNativeMachine({ host: 'headless', env, built: __dirname }),
    openHost: (options) => openRealCluster({ ...options, env, entries, sharesSecrets: false }),
  }
}
