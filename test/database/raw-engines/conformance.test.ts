import { describe, expect, it } from 'vitest'
import { describeRawEngine } from '../../../src-main/tools/workbench/conformance/raw-engine-conformance'
import { requireCapabilityOfAll } from '../../support/capabilities'
import { rocksFixture } from './support/fixtures'

// conformance.slow.test.ts tests the other engines.
describe('raw engine conformance: RawRocksEngine', () => {
  requireCapabilityOfAll('rocksdb')
  describeRawEngine({ describe, it, expect }, rocksFixture)
})
