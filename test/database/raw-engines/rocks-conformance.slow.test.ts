import { describe } from 'vitest'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { describeRawEngine } from '#tools/workbench/conformance/raw-engine-conformance'
import { rocksFixture } from './support/fixtures'
import { vitestFunctions } from './support/vitest-functions'

// conformance.slow.test.ts tests the other engines.
describe('raw engine conformance: RawRocksEngine', () => {
  requireCapabilityOfAll('rocksdb')
  describeRawEngine(vitestFunctions, rocksFixture)
})
