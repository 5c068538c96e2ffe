import { resolve } from 'node:path'
import { RecentWorkspaces } from '#app/session/recent-workspaces'
import { Session } from '#app/session/session'
import type { OpenRequest, SessionView } from '#app/session/session-view'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import { FakeCluster } from '#test/database/cluster/fake-cluster'
import { absentPart } from '#test/support/absent-part'

/** A session with a fake cluster. */
export class SessionWorld {
  letStart: () => void = () => undefined
  readonly cluster = new FakeCluster()
  readonly damages: SandboxError[] = []
  closedChannels = 0
  /** Awaited before a workspace is locked. */
  opening: Promise<unknown> = Promise.resolve()
  readonly recents = new RecentWorkspaces(this.cluster.env.disk, '/recent.json', (error) => this.damages.push(error))
  readonly session = new Session({
    clock: this.cluster.clock,
    random: this.cluster.env.random,
    disk: this.cluster.env.disk,
    isolation: 'inline',
    startsAfter: new Promise((resolve) => (this.letStart = resolve)),
    recents: this.recents,
    openHost: async (options: Partial<ClusterOptions>) => {
      await this.opening
      return this.cluster.open(options)
    },
    hostMetrics: () => ({ cpuMs: 0, residentBytes: 0, heapUsedBytes: 0 }),
    openEngineCalls: () => absentPart(),
    createChannels: () => ({
      to: () => absentPart(),
      close: () => {
        this.closedChannels += 1
        return Promise.resolve()
      },
    }),
    workspacesDirectory: resolve('/sandboxes'),
  })
  readonly views: SessionView[] = []

  /** @param holdsUp whether nodes wait for {@link letStart} */
  constructor({ holdsUp = false }: { readonly holdsUp?: boolean } = {}) {
    if (!holdsUp) this.letStart()
    this.session.onChange((view) => this.views.push(view))
  }

  get phases(): readonly string[] {
    return this.views.map(({ phase }) => phase).filter((phase, at, all) => phase !== all[at - 1])
  }

  open(directory: string, rest: Partial<OpenRequest> = {}): Promise<void> {
    const request: OpenRequest = { where: { kind: 'directory', directory }, topology: undefined, engine: undefined }
    return this.cluster.run(this.session.open({ ...request, ...rest }))
  }

  async until(phase: SessionView['phase']): Promise<void> {
    await this.cluster.clock.runUntil(() => this.session.view.phase === phase, { timeMs: 60_000 })
  }
}

export const directoryRequest = (directory: string): OpenRequest => ({
  where: { kind: 'directory', directory },
  topology: undefined,
  engine: undefined,
})
