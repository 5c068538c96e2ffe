// Bundles and runs main.ts, which explains its options.
import { join } from 'node:path'
import { runTypeScript } from '../../support/run-typescript.mjs'

await runTypeScript(join(import.meta.dirname, 'main.ts'), process.argv.slice(2))
