// Runs once in each process of the tests, because Node loads this file itself.
import module from 'node:module'
import * as hooks from './typescript-hooks.mjs'

// Node 26 deprecates `register`, and Node 20 has nothing else.
if (module.registerHooks === undefined) module.register('./typescript-hooks.mjs', import.meta.url)
else module.registerHooks(hooks)
