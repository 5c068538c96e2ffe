import { expect, it } from 'vitest'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { parseVersionTag } from '#tools/inspection/nodes/node-versions'

it.each([
  ['dingodb-store-sandbox-v1.0.0', true],
  ['v4.0.0', false],
  ['', false],
])('a remote cluster with the version "%s" has our own nodes: %s', (tag, expected) => {
  expect(capabilitiesOf({ kind: 'remote', version: parseVersionTag(tag) }).ownNodes).toBe(expected)
})
