// Changes the cluster without the page, as another program would, and then looks at every screen.
import { Truth } from '../claims/truth'
import { LAG_MS } from './screen-claims'
import type { UserRun } from './user-run'

/** After this many ms without a change, the program polls at its slowest. */
const IDLE_MS = 22_000

async function lookAtAllScreens(run: UserRun, lagMs: number): Promise<void> {
  await run.window.wait(lagMs + 4_000)
  for (const name of ['overview', 'learn', 'data', 'stores', 'metrics', 'regions']) {
    if (await run.window.click({ selector: `.side-bar nav a[href^="#/${name}"]` })) await run.look()
  }
}

async function whileWatching(run: UserRun, what: string, work: Promise<unknown>): Promise<void> {
  run.window.clicks.push(`meanwhile ${what}`)
  let isDone = false
  const done = () => (isDone = true)
  work.then(done, done)
  await run.window.wait(60_000, () => isDone)
  if (!isDone) throw new Error(`This did not end within a minute: ${what}`)
  await work
}

const kill = (run: UserRun, nodeIds: readonly number[]) =>
  whileWatching(run, `kill ${nodeIds.join(' ')}`, Promise.all(nodeIds.map((id) => run.program.host.killNode(id))))

/** Moves a leader in an idle cluster, and then kills all stores. */
export async function visitAllScreens(run: UserRun): Promise<void> {
  const { window, program } = run
  const [regionId = 0] = run.regionIds
  await window.goTo(`/regions/${regionId || ''}`)
  await window.wait(IDLE_MS)
  const follower = new Truth(program.truth, regionId, program.clock.nowUs).replicas.find(
    ({ role, isLearner }) => role === 'follower' && !isLearner,
  )
  if (follower !== undefined) {
    await whileWatching(
      run,
      'move the leader',
      program.sandbox.session.requireShown().regionChanges.transfer({ regionId, storeId: follower.storeId }),
    )
    for (let looks = 0; looks < 5; looks++) await window.wait(800).then(() => run.look())
  }
  await kill(run, [...program.truth.nodes.keys()])
  await lookAtAllScreens(run, LAG_MS.local)
}

/** Connects to the cluster as a remote one, which then loses a store, stops, and starts again. The run ends there. */
export async function visitRemoteCluster(run: UserRun, choice: number): Promise<void> {
  const { host, truth, sandbox } = run.program
  await run.endLocalPart()
  await run.window.reload()
  // The nodes keep running when the session closes, so their truth is still recorded.
  host.close = () => Promise.resolve()
  await whileWatching(run, 'close the cluster', sandbox.session.close())
  const unset = { sshHost: undefined, secretFile: undefined, timeoutMs: undefined, timeZone: undefined }
  const { coordinators } = host.addresses()
  const saved = sandbox.connections.save(
    { name: 'Far', colour: 'red', coordinators, addressRules: [], ...unset },
    undefined,
  )
  await whileWatching(
    run,
    'connect',
    saved.then(({ connectionId }) => sandbox.connections.open(connectionId, false)),
  )
  await lookAtAllScreens(run, 0)
  if (choice % 2 === 1) {
    await kill(run, [...truth.nodes.keys()].slice(0, 1))
    await lookAtAllScreens(run, LAG_MS.remote)
  }
  await kill(
    run,
    host.nodes().map(({ nodeId }) => nodeId),
  )
  await lookAtAllScreens(run, LAG_MS.remote)
  await whileWatching(run, 'start all nodes', host.repairAll())
  await lookAtAllScreens(run, LAG_MS.remote)
}
