import { expect, it } from 'vitest'
import { hasOwnNodes } from '#app/session/own-nodes'
import { parseVersionTag } from '#tools/inspection/nodes/node-versions'

it.each([
  ['dingodb-store-sandbox-v1.0.0', true],
  ['v4.0.0', false],
  ['', false],
])('a remote cluster with the version "%s" has our own nodes: %s', (tag, expected) => {
  expect(hasOwnNodes({ capabilities: { inspect: false }, remote: { version: parseVersionTag(tag) } })).toBe(expected)
})
