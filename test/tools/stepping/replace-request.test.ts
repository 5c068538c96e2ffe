import { expect, it } from 'vitest'
import type { CallObserver } from '#database/client/calls/call-observer'
import { TestCluster } from '#test/support/test-cluster'
import { writePair } from '#tools/operations/steps/write-pair'
import { replaceRequest } from '#tools/stepping/common/composed-request'
import { parseComposedOperation } from '#tools/stepping/parse-composed-operation'

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

it.each([
  ['x', 'old', 'CLIENT_CONFLICT'],
  ['x', undefined, 'CLIENT_KEY_EXISTS'],
  ['w', 'old', undefined],
  ['w', '', undefined],
])(
  'a watched write in namespace %s that has read %j keeps what others write in a pause',
  async (namespace, old, code) => {
    const cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
    const { client } = cluster
    const key = bytes(`${namespace}accounts/Ada`)
    const range = { start: bytes(`${namespace}accounts/`), end: bytes(`${namespace}accounts0`) }
    await cluster.run(client.regions.create({ name: 'accounts', range }))
    const read = () =>
      cluster.run(namespace === 'x' ? client.transactions.run((each) => each.get(key)) : client.kv.get(key))
    let otherWrite: Promise<void> | undefined
    const observer: CallObserver = {
      traceId: 'a',
      routed: () => (otherWrite ??= writePair(client, key, bytes('theirs'))),
    }
    const replace = (expected: Uint8Array | undefined) =>
      cluster.run(parseComposedOperation(replaceRequest({ key, value: bytes('mine'), expected })).run(client, observer))
    if (old !== undefined) await cluster.run(writePair(client, key, bytes(old)))

    const outcome = await replace(old === undefined ? undefined : bytes(old)).catch((thrown: unknown) => thrown)
    expect(await read()).toEqual(bytes('theirs'))
    expect(outcome).toMatchObject(code === undefined ? { keyState: false } : { code })
    await replace(bytes('theirs'))
    expect(await read()).toEqual(bytes('mine'))
  },
)

it('refuses to watch a raw row being replaced with an empty value, because no request can compare first', () => {
  const request = replaceRequest({ key: bytes('waccounts/Ada'), value: bytes(''), expected: bytes('old') })
  expect(() => parseComposedOperation(request)).toThrow('empty value')
})
