import { expect, it } from 'vitest'
import { siteOf } from '#app/library/simulated-function'

const OWN = 'Error\n    at simulate (/app/node_modules/dingodb-store-sandbox/out/main/library.cjs:9:5)'

it.each([
  ['at submit (/app/queue.ts:14:7)', 'queue.ts:14'],
  ['at async Promise.all (index 0)\n    at /app (old)/queue.js:3:1', 'queue.js:3'],
  ['at C:\\app\\queue.js:5:2', 'queue.js:5'],
  ['at file:///app/%E9%98%9F%E5%88%97.mjs:2:66\n    at Test.run (node:async_hooks:206:9)', '队列.mjs:2'],
  ['at listOnTimeout (node:internal/timers:581:17)', undefined],
])('finds the line of the user in the stack "%s"', (frames, site) => {
  expect(siteOf(Object.assign(new Error(), { stack: `${OWN}\n    ${frames}` }))).toBe(site)
})
