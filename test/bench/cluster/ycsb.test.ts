import { expect, it, onTestFinished, vi } from 'vitest'
import { YcsbTable, type KeyValueServer, type Row } from './ycsb'

/** Runs workload A for a few hundred calls, on a server around a Map whose reads `answer` can falsify. */
async function runOn(
  answer: (versions: readonly Uint8Array[], others: readonly Uint8Array[]) => Uint8Array | undefined,
) {
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1))
  onTestFinished(() => clock.mockRestore())
  const rows = new Map<string, Uint8Array[]>()
  const put = async ({ key, value }: Row) => void rows.set(key.join(), [...(rows.get(key.join()) ?? []), value])
  const server: KeyValueServer = {
    put,
    putMany: async (many) => void (await Promise.all(many.map(put))),
    async get(key) {
      const others = [...rows].flatMap(([name, versions]) => (name === key.join() ? [] : versions))
      return answer(rows.get(key.join()) ?? [], others)
    },
  }
  const table = new YcsbTable(server, 3, true)
  await table.load()
  return table.run({ name: 'A', distribution: 'zipfian', inFlight: 4 }, 600)
}

it('accepts a server that returns the newest value', async () => {
  expect((await runOn((versions) => versions.at(-1))).length).toBeGreaterThan(200)
})

it('refuses a stale row', async () => {
  await expect(runOn((versions) => versions[0])).rejects.toThrow(
    /has the value of write 0, which write \d+ has replaced/,
  )
})

it('refuses a missing row', async () => {
  await expect(runOn(() => undefined)).rejects.toThrow('is missing or cut')
})

it('refuses the value of another row', async () => {
  await expect(runOn((_, others) => others.at(-1))).rejects.toThrow('never written to it')
})
