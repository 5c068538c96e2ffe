import { crc32 } from 'node:zlib'
import { expect, it } from 'vitest'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { runOn, testedModule } from '../support/run-on'

interface Change {
  readonly kind: string
  readonly name: string
  readonly value: string
}

/** One line per batch. It takes a damaged last line for one that a crash has interrupted, as LevelDB does. */
const lineLog: EngineModule = {
  name: 'line-log',
  async open({ directory, disk }) {
    const path = `${directory}/log`
    const known =
      (await disk.status(path)) === undefined ? '' : Buffer.from(await disk.readFile(path)).toString('latin1')
    const lines = known.split('\n').slice(0, -1)
    const isWhole = (line: string) => line.slice(0, 8) === checksum(line.slice(8))
    const whole = lines.findIndex((line) => !isWhole(line))
    if (whole >= 0 && lines.slice(whole).some(isWhole)) throw new Error('The log is damaged.')
    const good = whole < 0 ? lines : lines.slice(0, whole)
    const pairs = new Map<string, string>()
    const apply = (changes: readonly Change[]) => {
      for (const { kind, name, value } of changes)
        if (kind === 'put') pairs.set(name, value)
        else pairs.delete(name)
    }
    for (const line of good) apply(JSON.parse(line.slice(8)) as Change[])
    let text = good.map((line) => `${line}\n`).join('')
    const bytes = (hex: string) => new Uint8Array(Buffer.from(hex, 'hex'))
    const engine: StorageEngine = {
      capabilities: {
        persistent: true,
        syncWrites: true,
        survivesProcessDeath: true,
        verifiesReads: true,
        reportsDamagedLog: true,
      },
      get: (columnFamily, key) => {
        const value = pairs.get(`${columnFamily}/${Buffer.from(key).toString('hex')}`)
        return Promise.resolve(value === undefined ? undefined : bytes(value))
      },
      async write(batch) {
        const changes = batch.map((operation) => ({
          kind: operation.kind,
          name: `${operation.columnFamily}/${'key' in operation ? Buffer.from(operation.key).toString('hex') : ''}`,
          value: 'value' in operation ? Buffer.from(operation.value).toString('hex') : '',
        }))
        if (changes.length === 0) return
        const line = JSON.stringify(changes)
        text += `${checksum(line)}${line}\n`
        await disk.replaceFile(path, Buffer.from(text))
        apply(changes)
      },
      scan: ({ columnFamily, start, end, reverse, limit }) => {
        const found = [...pairs]
          .filter(([name]) => name.startsWith(`${columnFamily}/`))
          .map(([name, value]) => ({ key: bytes(name.slice(columnFamily.length + 1)), value: bytes(value) }))
          .filter(({ key }) => start === undefined || Buffer.compare(key, start) >= 0)
          .filter(({ key }) => end === undefined || Buffer.compare(key, end) < 0)
          .sort((left, right) => Buffer.compare(left.key, right.key) * (reverse ? -1 : 1))
        return Promise.resolve(found.slice(0, limit))
      },
      close: () => Promise.resolve(),
    }
    return engine
  },
}

const checksum = (line: string): string => crc32(line).toString(16).padStart(8, '0')

it('lets an engine take a damaged last record for an interrupted one, also if a write without an effect came after it', async () => {
  const operations = parseOperations(`# dingo-sandbox operations 1
column-families aa
put default 'b' ''; sync
delete-range aa 'a'..'c'; sync`)
  const { findings, checks } = await runOn(await testedModule(lineLog), 'corruption', [7], { operations })
  expect(findings).toEqual([])
  expect(checks).toBeGreaterThan(50)
})

it('says why it cannot judge operations that were changed by hand', async () => {
  const operations = parseOperations("# dingo-sandbox operations 1\nput default 'b' ''")
  const { skipped } = await runOn(await testedModule(lineLog), 'corruption', [7], { operations })
  expect(skipped).toMatchObject({ id: 'engines.needsSyncs' })
})

it('finds wrong data in a later column family, although the engine reports the damage in the first', async () => {
  const careless: EngineModule = {
    name: 'careless',
    async open(options) {
      try {
        return await lineLog.open(options)
      } catch (thrown) {
        const empty = (await lineLog.open({ ...options, directory: `${options.directory}-empty` })) as StorageEngine
        const failInFirst = (columnFamily: string) =>
          columnFamily === 'aa' ? undefined : Promise.reject(thrown as Error)
        return {
          ...empty,
          get: (columnFamily) => failInFirst(columnFamily) ?? Promise.resolve(undefined),
          scan: ({ columnFamily }) =>
            failInFirst(columnFamily) ?? Promise.resolve([{ key: Uint8Array.of(1), value: Uint8Array.of(1) }]),
        } satisfies StorageEngine
      }
    },
  }
  const operations = parseOperations(`# dingo-sandbox operations 1
column-families aa
put aa 'a' '1'; sync
put default 'b' '2'; sync
put default 'c' '3'; sync`)
  const { findings } = await runOn(await testedModule(careless), 'corruption', [7], { operations })
  expect(findings).toMatchObject([{ title: { id: 'engines.flippedAnswer' } }])
})
