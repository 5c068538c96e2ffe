import { describe } from 'vitest'
import { describeAllRules } from './support/all-rules'
import {
  ephemeralFixture,
  levelFixture,
  loggedFixture,
  memoryFixture,
  simpleFixture,
  simulatedFixture,
} from './support/fixtures'

describe.each([
  ['RawLevelEngine', levelFixture],
  ['RawMemEngine with a disk', memoryFixture],
  ['RawMemEngine with a simulated disk', simulatedFixture],
  ['RawMemEngine with a write-ahead log', loggedFixture],
  ['RawMemEngine without a disk', ephemeralFixture],
  ['a simple engine with short keys', simpleFixture],
])('raw engine conformance: %s', (_name, createFixture) => {
  describeAllRules(createFixture)
})
