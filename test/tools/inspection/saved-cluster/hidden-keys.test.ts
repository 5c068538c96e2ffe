import { create, toJsonString } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { Budget } from '#base/budget'
import { realEnv } from '#base/env/real'
import { SandboxError } from '#base/errors/sandbox-error'
import { toErrorMessage } from '#database/rpc/errors/dingo-error'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { text } from '#locales/database/text'
import { TableDefinitionSchema } from '#proto/dingodb/meta_pb'
import { GetNodeInfoResponseSchema, NodeService } from '#proto/dingodb/node_pb'
import { KeyAnonymizer } from '#tools/inspection/saved-cluster/key-anonymizer'
import { redactMessageSync } from '#tools/inspection/saved-cluster/redact-message'
import { ResponseRecorder } from '#tools/inspection/saved-cluster/response-recorder'

const { clock } = realEnv()

it('a saved cluster with hidden keys keeps only the texts that cannot quote one', async () => {
  const table = create(TableDefinitionSchema, {
    name: 'people',
    comment: 'split at SECRET',
    properties: { from: 'SECRET' },
    columns: [{ name: 'id', sqlType: 'VARCHAR', defaultVal: 'SECRET' }],
  })
  redactMessageSync(TableDefinitionSchema, table, await KeyAnonymizer.fromRegions([], clock))
  expect(toJsonString(TableDefinitionSchema, table)).not.toContain('SECRET')
  expect(table).toMatchObject({ name: 'people', columns: [{ name: 'id', sqlType: 'VARCHAR' }] })
})

it('a saved cluster with hidden keys has no messages of failed calls', async () => {
  const recorder = new ResponseRecorder(clock, await KeyAnonymizer.fromRegions([], clock), new Budget('savedCluster'))
  const unary = () => Promise.reject(new Error('The key SECRET is damaged.'))
  const failing = { to: (address: string) => ({ address, unary }) } as unknown as RpcChannels
  await expect(recorder.wrap(failing).to('store:1').unary(NodeService.method.getNodeInfo, {})).rejects.toThrow('SECRET')
  expect(recorder.responses.map(({ errorMessage }) => errorMessage)).toEqual([expect.not.stringContaining('SECRET')])
})

it('a saved cluster with hidden keys has neither the label nor the bytes of a key in an error', async () => {
  const key = Buffer.from('SECRET')
  const error = new SandboxError('DINGODB_ERROR', text('requestErrors.keyLocked', { key: text.key(key) }), {
    advice: [text.command`dingo-sandbox lock resolve --hex ${key}`],
  })
  const response = create(GetNodeInfoResponseSchema, { error: toErrorMessage(error) })
  const anyForm = new RegExp(`SECRET|${key.toString('hex')}`)
  expect(response.error?.sandbox).toMatch(anyForm)
  redactMessageSync(GetNodeInfoResponseSchema, response, await KeyAnonymizer.fromRegions([], clock))
  expect(toJsonString(GetNodeInfoResponseSchema, response)).not.toMatch(anyForm)
})
