// `npm run sim -- --seeds N`: simulates a Raft group through N seeds; see src-main/tools/simulation/README.md.
import { join } from 'node:path'
import { runTypeScript } from '../../support/run-typescript.mjs'

await runTypeScript(join(import.meta.dirname, 'cli.ts'), process.argv.slice(2))
