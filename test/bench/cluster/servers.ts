// The gets and puts of the benchmark, in DingoDB's protocol and in etcd's.
import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { ErrorSchema } from '#proto/dingodb/error_pb'
import { ContextSchema, StoreService } from '#proto/dingodb/store_pb'
import type { RegionTarget } from './dingo'
import type { LightClient } from './light-client'
import type { KeyValueServer, Row } from './ycsb'

/** Speaks to the leader of one region. */
export function dingoServer(client: LightClient, { regionId, epoch, prefix }: RegionTarget): KeyValueServer {
  const context = toBinary(ContextSchema, create(ContextSchema, { regionId, regionEpoch: epoch }))
  const inRegion = (key: Uint8Array) => Buffer.concat([prefix, key])
  const pair = ({ key, value }: Row) => message([1, inRegion(key)], [2, value])

  /** Calls a method, and throws the error in its response. `name` is the request's field for the items. */
  function caller(method: 'kvGet' | 'kvPut' | 'kvBatchPut', name: string) {
    const { input, output, name: methodName } = StoreService.method[method]
    const path = `/${StoreService.typeName}/${methodName}`
    const itemField = input.fields.find((field) => field.name === name)?.number ?? 0
    return async (items: readonly Uint8Array[]) => {
      const request = message([input.field.context.number, context], ...items.map((item): Field => [itemField, item]))
      const response = await client.call(path, request)
      const error = fieldOf(response, output.field.error.number)
      if (error?.length) throw new Error(`${methodName} failed: ${fromBinary(ErrorSchema, error).errmsg}`)
      return response
    }
  }
  const kvGet = caller('kvGet', 'key')
  const kvPut = caller('kvPut', 'kv')
  const kvBatchPut = caller('kvBatchPut', 'kvs')
  const valueField = StoreService.method.kvGet.output.field.value.number
  return {
    get: async (key) => fieldOf(await kvGet([inRegion(key)]), valueField),
    put: async (row) => void (await kvPut([pair(row)])),
    putMany: async (rows) => void (await kvBatchPut(rows.map(pair))),
  }
}

/** The numbers of fields in etcd's `rpc.proto` and `kv.proto`. */
const ETCD = { key: 1, putValue: 2, rangePairs: 2, pairValue: 5, txnSuccess: 2, operationPut: 2 } as const

/** Speaks to etcd's leader. Its gets are linearizable, which is etcd's default. */
export function etcdServer(client: LightClient): KeyValueServer {
  const putRequest = ({ key, value }: Row) => message([ETCD.key, key], [ETCD.putValue, value])
  return {
    async get(key) {
      const pair = fieldOf(await client.call('/etcdserverpb.KV/Range', message([ETCD.key, key])), ETCD.rangePairs)
      return pair && fieldOf(pair, ETCD.pairValue)
    },
    put: async (row) => void (await client.call('/etcdserverpb.KV/Put', putRequest(row))),
    async putMany(rows) {
      const puts = rows.map((row): Field => [ETCD.txnSuccess, message([ETCD.operationPut, putRequest(row)])])
      await client.call('/etcdserverpb.KV/Txn', message(...puts))
    },
  }
}

type Field = readonly [number: number, bytes: Uint8Array]

/** Encodes a protobuf message whose fields are all bytes or messages. Generated code would take several times as long. */
function message(...fields: readonly Field[]): Uint8Array {
  const writer = new BinaryWriter()
  for (const [number, bytes] of fields) writer.tag(number, WireType.LengthDelimited).bytes(bytes)
  return writer.finish()
}

function fieldOf(encoded: Uint8Array, wanted: number): Uint8Array | undefined {
  const reader = new BinaryReader(encoded)
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag()
    if (number === wanted) return reader.bytes()
    reader.skip(wireType)
  }
  return undefined
}
