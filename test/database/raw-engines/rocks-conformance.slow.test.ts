import { describe } from 'vitest'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { describeAllRules } from './support/all-rules'
import { rocksFixture } from './support/fixtures'

// conformance.slow.test.ts tests the other engines.
describe('raw engine conformance: RawRocksEngine', () => {
  requireCapabilityOfAll('rocksdb')
  describeAllRules(rocksFixture)
})
