// `search.mjs TREE NAME SEED SECONDS SECONDS`: runs `search.ts` with the code of a changed copy.
import { join } from 'node:path'
import { runTypeScript } from '../support/run-typescript.mjs'

const [tree = '', ...args] = process.argv.slice(2)
await runTypeScript(join(tree, 'test', 'planted-defects', 'search.ts'), args)
