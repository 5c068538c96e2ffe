// `npm run suite -- NAME` runs a test suite that needs more than `npm test` has: recorded data, a real cluster, or hours.
import { buildWhenStale } from '#app/launcher/build.mjs'
import { runByName } from './support/run-typescript.mjs'

// Engines get the same operations each time, unless the caller chooses others.
process.env['DINGO_SANDBOX_FIRST_SEED'] ??= '1'

await runByName('suite', {
  dingodb: { entry: 'test/dingodb/suite/cli.ts' },
  'extreme-requests': { entry: 'test/database/extreme-requests/cli.ts' },
  histories: { entry: 'test/tools/simulation/linearizability/cli.ts' },
  planted: { entry: 'test/planted-defects/main.ts', prepare: buildWhenStale },
  'raft-transcripts': { entry: 'test/database/raft/scenarios/cli.ts' },
  'real-engines': { entry: 'test/real-engines/main.ts', prepare: buildWhenStale },
  soak: { entry: 'test/soak/main.ts', prepare: buildWhenStale },
  sql: { entry: 'test/sql-layer/cli.ts' },
  vectors: { entry: 'test/vector-replay/cli.ts' },
})
