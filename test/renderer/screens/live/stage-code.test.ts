import { readFileSync } from 'node:fs'
import codes from 'virtual:stage-code'
import { expect, it } from 'vitest'
import type { StageCode } from '#app/browser/common/stage-code'
import type { StorageEngineName } from '#database/model/rows/table-description'
import { classOfEngine, storageModeOf } from '#database/tracing/common/request-engine'
import { operationNames, stageNames, type StageName } from '#database/tracing/common/stages'
import type { StageEvent } from '#database/tracing/stage-event'
import { en as causes } from '#locales/database/causes/en'
import { text } from '#renderer/locales/text'
import { codeOfDriver, codeOfStage } from '#renderer/screens/live/code/code-of-stage'
import { dingoDbSourceOf } from '#renderer/screens/live/code/dingodb-source'
import { stageEvent } from '#test/database/tracing/stage-event'

const linesOf = ({ lines }: StageCode) => lines.map((tokens) => tokens.map(([each]) => each).join(''))
const markedLine = (code: StageCode | undefined) => code && linesOf(code)[code.line - code.first]
const passed = (stage: StageName, given: Partial<StageEvent> = {}) => stageEvent({ stage, ...given })
const on = (engine: StorageEngineName) => [
  passed('storage.kvPut', { cause: text('causes.storage.write', { engine: classOfEngine[engine] }) }),
]

it('has code for every stage: end its working line with "// @stage NAME"', () => {
  expect(stageNames.filter((stage) => codes[stage] === undefined)).toEqual([])
})

it("names DingoDB's source for every stage", () => {
  expect(stageNames.filter((stage) => dingoDbSourceOf(passed(stage), 'replicated') === undefined)).toEqual([])
})

it('has only markers of stages and cases that exist', () => {
  const stages: readonly string[] = [...stageNames, 'driver.write']
  const others: readonly string[] = [...operationNames, 'rocks', 'memory', 'rocksdb', 'level']
  const isCase = (word: string) => others.includes(word) || JSON.stringify(causes).includes(`"${word}":`)
  const unknown = Object.keys(codes).filter((marker) => {
    const [stage = '', word] = marker.split(':')
    return !stages.includes(stage) || (word !== undefined && !isCase(word))
  })
  expect(unknown).toEqual([])
})

it('shows whole functions, with the numbers that their lines have in the sources', () => {
  for (const [marker, code] of Object.entries(codes)) {
    const source = readFileSync(code.file, 'utf8').split(/\r?\n/)
    const lines = linesOf(code)
    const written = source.slice(code.first - 1, code.first - 1 + lines.length)
    expect(lines, marker).toEqual(written.map((line) => line.replace(/ \/\/ @stage .*/, '')))
    expect(source[code.line - 1], marker).toContain(marker)
    expect(code.name, marker).toMatch(/^\w+(?:\.#?\w+)?$/)
    expect(lines.at(-1), marker).toBe(code.name.includes('.') ? '  }' : '}')
  }
})

it('shows the code of the engine that has the request', () => {
  const fileOn = (engine: StorageEngineName) => codeOfStage(codes, passed('engine.asyncWrite'), on(engine))?.file
  expect(fileOn('raft')).toContain('/raft-kv/')
  expect(fileOn('rocks')).toContain('/single-replica/')
  expect(fileOn('memory')).toContain('/single-replica/')
})

it("shows the line that writes to RocksDB, but not for MemEngine or a user's engine", () => {
  const driverOf = (engine: StorageEngineName, rawEngine: string) =>
    codeOfDriver(codes, passed('rawEngine.write'), storageModeOf(on(engine), undefined), rawEngine)
  expect(driverOf('raft', 'rocksdb')?.name).toBe('RocksDriver.#writeCombinedBatch')
  expect(markedLine(driverOf('raft', 'rocksdb'))).toContain('batch.flush()')
  expect(driverOf('memory', 'rocksdb')?.name).toBe('MemoryDriver.write')
  expect(driverOf('raft', 'mine.mjs')).toBeUndefined()
})

it('shows no RocksDB for a transaction on MemEngine, whose stages name no engine', () => {
  const write = passed('rawEngine.write')
  const keeping = storageModeOf([write], { hasRaft: false, isInMemory: true, storeIds: [20_001] })
  expect(codeOfDriver(codes, write, keeping, 'rocksdb')?.name).toBe('MemoryDriver.write')
  expect(dingoDbSourceOf(write, keeping)).toBeUndefined()
})
