// vue-tsc with the checker of TypeScript 7, which takes less than half of the time. Arguments go to vue-tsc.
import { createRequire } from 'node:module'
import { run } from 'vue-tsc'

run(createRequire(import.meta.url).resolve('typescript-native-bridge/lib/tsc.js'))
