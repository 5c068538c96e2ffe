// `npm run screenshots`: saves screenshots of all screens to test-results/screenshots.
import { join } from 'node:path'
import { buildWhenStale } from '#app/launcher/build.mjs'
import { runTypeScript } from '../support/run-typescript.mjs'

// Engines get the same operations each time, unless the caller chooses others.
process.env['DINGO_SANDBOX_FIRST_SEED'] ??= '1'

await runTypeScript(join(import.meta.dirname, 'main.ts'), process.argv.slice(2), buildWhenStale)
