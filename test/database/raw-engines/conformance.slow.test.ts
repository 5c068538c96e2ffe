import { describe } from 'vitest'
import { describeRawEngine } from '../../../src-main/tools/workbench/conformance/raw-engine-conformance'
import {
  ephemeralFixture,
  levelFixture,
  loggedFixture,
  memoryFixture,
  simpleFixture,
  simulatedFixture,
} from './support/fixtures'
import { leaveOut } from './support/leave-out'

describe.each([
  ['RawLevelEngine', levelFixture, leaveOut()],
  ['RawMemEngine with a disk', memoryFixture, leaveOut('ingests')],
  ['RawMemEngine with a simulated disk', simulatedFixture, leaveOut('pages', 'ingests')],
  ['RawMemEngine with a write-ahead log', loggedFixture, leaveOut()],
  ['RawMemEngine without a disk', ephemeralFixture, leaveOut('pages', 'ingests')],
  ['a simple engine with short keys', simpleFixture, leaveOut('ingests')],
])('raw engine conformance: %s', (_name, createFixture, functions) => {
  describeRawEngine(functions, createFixture)
})
