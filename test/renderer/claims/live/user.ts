import { numberedNodeId } from '#database/model/node-number'
import type { OperationName } from '#database/tracing/common/stages'
import { stageId } from '#database/tracing/common/trace-order'
import { deleteRequest, getRequest, putRequest } from '#tools/stepping/common/composed-request'
import type { LivePage } from './live-page'

/** Longer than the page needs to show a change, in ms. */
export const LOOK_MS = 400

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text)

/** A user of Live with a table of one region. */
export class User {
  readonly page: LivePage
  readonly storeIds: readonly number[]
  tableId = 0
  #seenId = 0

  constructor(page: LivePage, stores: number) {
    this.page = page
    this.storeIds = Array.from({ length: stores }, (_, place) => numberedNodeId('store', place + 1))
  }

  get regionId(): number {
    return this.page.live.regionId ?? 0
  }

  get leader(): number {
    const replicas = [...(this.page.live.moments.at(-1)?.replicas.values() ?? [])]
    return replicas.filter(({ role }) => role === 'leader').sort((one, other) => other.term - one.term)[0]?.storeId ?? 0
  }

  get followers(): readonly number[] {
    return this.storeIds.filter((id) => id !== this.leader)
  }

  async createTable(description: object = {}): Promise<void> {
    const { page } = this
    await this.do(page.client.tables.create.mutate({ name: 'notes', replicas: this.storeIds.length, ...description }))
    await page.until(() => page.live.regionId !== undefined)
    await page.wait(2_000)
    this.tableId = (await page.run(page.client.tables.jobs.query())).at(0)?.tableId ?? 0
  }

  async do(call: Promise<unknown>, lookMs = LOOK_MS): Promise<void> {
    await this.page.run(call)
    await this.page.wait(lookMs)
  }

  node(action: 'kill' | 'start' | 'restart' | 'stop' | 'pause' | 'resume', nodeId = 0): Promise<void> {
    return this.do(this.page.client.nodes[action].mutate({ nodeId }))
  }

  /** From all other stores. */
  cutOff(...storeIds: readonly number[]): Promise<void> {
    const others = this.storeIds.filter((id) => !storeIds.includes(id))
    const links = storeIds.flatMap((from) => others.map((to) => ({ from, to, direction: 'both' as const })))
    return this.do(Promise.all(links.map((link) => this.page.client.nodes.disconnectLink.mutate(link))))
  }

  repair(): Promise<void> {
    return this.do(this.page.client.nodes.repairAll.mutate(), 2_000)
  }

  async key(text: string): Promise<Uint8Array> {
    const key = { kind: 'table', tableId: this.tableId, text } as const
    return (await this.page.run(this.page.client.keyspace.resolve.query({ key }))).bytes
  }

  async put(row: string, value: string, step: 'each' | false = 'each'): Promise<void> {
    await this.send(putRequest({ key: await this.key(row), value: bytesOf(value) }), step)
  }

  async get(row: string): Promise<void> {
    await this.send(getRequest(await this.key(row)))
  }

  /** Steps through a write, a read and a delete of one row. */
  async stepThroughRow(): Promise<void> {
    await this.put('ada', 'blue')
    await this.stepTo()
    await this.get('ada')
    await this.stepTo()
    await this.send(deleteRequest(await this.key('ada')))
    await this.stepTo()
  }

  send(request: { readonly operation: OperationName; readonly json: string }, step: 'each' | false = 'each') {
    return this.show(this.page.client.tracing.run.mutate({ ...request, step }))
  }

  async show(started: Promise<{ readonly traceId: string }>): Promise<void> {
    const { traceId } = await this.page.run(started)
    await this.do(this.page.router.replace({ name: 'live', query: { trace: traceId } }))
  }

  /** Whether the present is shown. The user goes on from an ending that stays on the screen. */
  isAtNow(): boolean {
    const { live } = this.page
    if (live.isAtEnding) live.show(undefined)
    return live.isNow
  }

  /** Clicks "Next step" until this step is shown, or until the request has ended. */
  async stepTo(kind?: string): Promise<void> {
    const { page } = this
    const request = () => page.live.moments.at(-1)?.request
    const isOver = () => request()?.step === undefined && !['running', 'held'].includes(request()?.summary.state ?? '')
    for (let clicks = 0; clicks < 200; clicks++) {
      await page.until(() => this.isAtNow() && (isOver() || request()?.step !== undefined))
      if (isOver() || (kind !== undefined && request()?.step?.kind === kind)) return
      page.click('live.next')
      await page.wait(LOOK_MS)
    }
    throw new Error(`The request does not end. Live says: ${page.headline}`)
  }

  /** Shows the last moment whose sentence matches. */
  async goBackTo(sentence: RegExp): Promise<void> {
    const { page } = this
    for (const { id } of page.live.moments.toReversed()) {
      page.live.show(id)
      await page.wait(1)
      if (sentence.test(page.headline)) return
    }
    throw new Error(`No moment says ${sentence}.`)
  }

  /** Selects the stage of the shown step, so that Live explains that stage. */
  async selectStage(): Promise<void> {
    const { live, router } = this.page
    const stage = live.shown?.request?.stage
    await this.do(router.replace({ query: { ...router.currentRoute.value.query, stage: stage && stageId(stage) } }))
  }

  /** Until another store leads. Then it looks at each moment of the vote again. */
  async awaitLeader(former: number): Promise<void> {
    await this.page.until(() => ![0, former].includes(this.leader) && this.isAtNow())
    await this.page.wait(LOOK_MS)
    await this.page.lookBack(this.#seenId)
    this.#seenId = this.page.live.shown?.id ?? 0
  }

  async change(change: Parameters<LivePage['client']['regions']['step']['mutate']>[0]): Promise<void> {
    await this.show(this.page.client.regions.step.mutate(change))
    await this.stepTo()
  }
}
