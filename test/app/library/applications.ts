// Five small applications. Each is a test for `simulate`, and has a real mistake unless `isCorrect` is set.

import assert from 'node:assert/strict'
import type { ClusterUnderTest } from '#app/library/library'

export type Test = (cluster: ClusterUnderTest) => Promise<void>

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
const isUnknown = (error: unknown) => (error as { code?: string }).code === 'CLIENT_OUTCOME_UNKNOWN'
const times = <Result>(count: number, work: (index: number) => Promise<Result>) =>
  Promise.all(Array.from({ length: count }, (_, index) => work(index)))

async function retry<Result>(work: () => Promise<Result>) {
  for (;;) {
    try {
      return await work()
    } catch (error) {
      if (!isUnknown(error)) throw error
      await sleep(10 + 20 * Math.random())
    }
  }
}

/** The correct counter remembers the ids of its increments, so a retry can see that it has already counted. */
const retriedIncrement =
  (isCorrect: boolean): Test =>
  async ({ client, withFaults }) => {
    const counters = await client.createTable('counters')
    await counters.put('visits', '0')
    async function increment(id: string) {
      for (;;) {
        const old = String(await counters.get('visits'))
        const [count, ...ids] = old.split(' ')
        if (ids.includes(id)) return
        const next = [Number(count) + 1, ...(isCorrect ? [...ids, id] : [])].join(' ')
        if (await counters.compareAndSet('visits', old, next)) return
      }
    }
    await withFaults(() =>
      times(2, async (worker) => {
        for (let number = 0; number < 3; number++) await retry(() => increment(`${worker}-${number}`))
      }),
    )
    assert.equal(parseInt(String(await counters.get('visits'))), 6)
  }

/** The wrong queue takes a new id for each attempt. */
const repeatedJob =
  (isCorrect: boolean): Test =>
  async ({ client, withFaults }) => {
    const jobs = await client.createTable('jobs')
    async function submit(producer: string) {
      let attempts = 0
      for (let job = 0; job < 5; job++)
        await retry(() => jobs.put(`${producer}-${isCorrect ? job : attempts++}`, `job ${job}`))
    }
    await withFaults(() => Promise.all([submit('a'), submit('b')]))
    const keys = []
    for await (const { key } of jobs.scan()) keys.push(key)
    assert.equal(keys.length, 10)
  }

/** The wrong holder writes while its own clock says that it has the lease. The correct one fences its write. */
const trustedClock =
  (isCorrect: boolean): Test =>
  async ({ client, withFaults }) => {
    const LEASE_MS = 1_000
    const shared = await client.createTable('shared')
    await shared.put('log', '-')
    async function append(name: string) {
      for (;;) {
        const expiresAt = Date.now() + LEASE_MS
        if (await shared.putIfAbsent('lease', name, { ttlMs: LEASE_MS })) {
          const log = String(await shared.get('log'))
          if (log.includes(name)) return
          if (Date.now() >= expiresAt) continue
          if (!isCorrect) return shared.put('log', log + name)
          if (await shared.compareAndSet('log', log, log + name)) return
        }
        await sleep(400)
      }
    }
    await withFaults(() => times(2, (worker) => retry(() => append('ab'.charAt(worker)))))
    assert.equal([...String(await shared.get('log'))].sort().join(''), '-ab')
  }

/** Two buyers come at different times, so only a slow call lets both see the free seat. */
const writeWithoutCondition =
  (isCorrect: boolean): Test =>
  async ({ client, withFaults }) => {
    const seats = await client.createTable('seats')
    async function book(buyer: string) {
      const owner = await seats.get('12A')
      if (owner !== undefined) return String(owner) === buyer
      if (isCorrect) return seats.putIfAbsent('12A', buyer)
      await seats.put('12A', buyer)
      return true
    }
    const booked = await withFaults(() =>
      times(2, (buyer) => sleep(200 * buyer).then(() => retry(() => book(`buyer ${buyer}`)))),
    )
    assert.ok(booked.filter(Boolean).length <= 1, 'the seat was sold twice')
  }

/** The correct transaction also writes the row that it relies on, so that the two conflict. */
const writeSkew =
  (isCorrect: boolean): Test =>
  async ({ client, withFaults }) => {
    const doctors = await client.createTable('doctors', { transactional: true })
    await doctors.putMany([
      ['ada', 'on call'],
      ['bob', 'on call'],
    ])
    const leave = (me: string, other: string) =>
      client.transaction(async (transaction) => {
        if (String(await transaction.get(doctors, other)) !== 'on call') return
        if (isCorrect) await transaction.put(doctors, other, 'on call')
        await transaction.put(doctors, me, 'away')
      })
    await withFaults(() =>
      Promise.all([retry(() => leave('ada', 'bob')), sleep(100).then(() => retry(() => leave('bob', 'ada')))]),
    )
    assert.ok((await doctors.getMany(['ada', 'bob'])).map(String).includes('on call'), 'no doctor is on call')
  }

export const applications = { retriedIncrement, repeatedJob, trustedClock, writeWithoutCondition, writeSkew }
