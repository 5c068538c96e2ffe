import { describe } from 'vitest'
import { describeRawEngine } from '../../../src-main/tools/workbench/conformance/raw-engine-conformance'
import { requireCapabilityOfAll } from '../../support/capabilities'
import { rocksFixture } from './support/fixtures'
import { vitestFunctions } from './support/vitest-functions'

// conformance.slow.test.ts tests the other engines.
describe('raw engine conformance: RawRocksEngine', () => {
  requireCapabilityOfAll('rocksdb')
  describeRawEngine(vitestFunctions, rocksFixture)
})
