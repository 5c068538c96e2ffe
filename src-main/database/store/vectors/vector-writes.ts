import { noBytes } from '#base/bytes/bytes'
import { vectorKeyIn } from '#database/model/keys/vector-key'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { vectorFingerprint } from '#database/rpc/messages/vector-fingerprint'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { noteChecksPassed, type StoreServiceContext } from '../service/region-handler'
import {
  checkWritable,
  checkEpoch,
  checkNotNegative,
  checkState,
  checkValue,
  expiresAtMs,
} from '../service/request-checks'
import { storageContext } from '../storage'
import { decodeDetails, encodeVector, valuesLength, type VectorShape } from './stored-vector'
import {
  checkIdsInRegion,
  checkScalarData,
  checkVectorBytes,
  checkVectorList,
  checkVectorValues,
  indexDefinitionOf,
  requireNewVector,
  vectorWriteChecks,
} from './vector-checks'
import { keysOfIds, vectorHandler } from './vector-handler'

/** Creates the handlers of VectorAdd and VectorDelete, which put and delete rows. A refused request has written nothing. */
export function vectorWriteHandlers(context: StoreServiceContext) {
  const { storage, server, clock } = context
  return {
    vectorAdd: vectorHandler(IndexService.method.vectorAdd, context, {
      kind: 'write',
      checks: vectorWriteChecks,
      usedKeys: (call, { vectors }) =>
        keysOfIds(
          call,
          vectors.map(({ id }) => id),
        ),
      async execute(request, call) {
        const { region, rpc } = call
        const { vectors, ttl } = request
        const definition = indexDefinitionOf(region)
        checkEpoch(region, request.context?.regionEpoch, server)
        checkVectorList('vectors', vectors, Errno.EVECTOR_EMPTY)
        checkNotNegative(ttl, 'ttl')
        const expiry = (ttl > 0n ? rpc.expiresAtMs : undefined) ?? expiresAtMs(clock, ttl)
        const entries = vectors.map((vector) => {
          const value = encodeVector(requireNewVector(definition, vector), vector, expiry)
          return { key: vectorKeyIn(region, vector.id), value }
        })
        checkVectorBytes(entries.reduce((bytes, { value }) => bytes + value.length, 0))
        for (const { value } of entries) checkValue(value, server.limits)
        checkWritable(server)
        for (const vector of vectors) checkScalarData(region, vector)
        checkState(region)
        const ids = vectors.map(({ id }) => id)
        checkIdsInRegion(region, ids)
        // DingoDB's other indexes accept repeated ids, and keep the last vector.
        if (definition.type.endsWith('flat')) checkNoRepeatedId(ids)
        for (const { vector } of vectors) checkVectorValues(definition, vector)
        noteChecksPassed(context, call)
        const isReplacing = request.sandbox && vectors.some(({ sandbox }) => sandbox !== 0n)
        // The log entry compares with the bytes that are read here, so no write can come in between.
        const reader = isReplacing ? await storage.newReader(storageContext(region)) : undefined
        const storedValues = await reader?.kvBatchGet(entries.map(({ key }) => key))
        const expectedValues = storedValues?.map((stored, at) =>
          expectedValueOf(definition, stored, vectors[at]?.sandbox),
        )
        const decision = { isAtomic: false, decidedAtMs: clock.wallTimeMs() }
        const condition = expectedValues
          ? ({ kind: 'compare-and-set', expectedValues, ...decision } as const)
          : ({ kind: 'put-if-absent', ...decision } as const)
        const datum = { ...(request.sandbox ? condition : ({ kind: 'put' } as const)), entries, expiresAtMs: expiry }
        const { ts, keyStates } = await storage.write(call, datum)
        return { ts, keyStates: request.sandbox ? [...keyStates] : ids.map(() => true) }
      },
    }),

    vectorDelete: vectorHandler(IndexService.method.vectorDelete, context, {
      kind: 'write',
      checks: vectorWriteChecks.filter(({ name }) => name !== 'checkWritable'),
      usedKeys: (call, { ids }) => keysOfIds(call, ids),
      async execute(request, call) {
        const { region } = call
        checkEpoch(region, request.context?.regionEpoch, server)
        checkVectorList('ids', request.ids, Errno.EVECTOR_EMPTY)
        checkState(region)
        checkIdsInRegion(region, request.ids)
        const keys = keysOfIds(call, request.ids)
        noteChecksPassed(context, call)
        const { ts, keyStates } = await storage.write(call, {
          kind: 'delete-batch',
          keys,
          decidedAtMs: clock.wallTimeMs(),
        })
        return { ts, keyStates: [...keyStates] }
      },
    }),
  }
}

/** Returns the value that a row must have to be replaced. Without a fingerprint, it must not exist. */
function expectedValueOf(shape: VectorShape, stored: Uint8Array | undefined, fingerprint = 0n): Uint8Array {
  if (fingerprint === 0n) return noBytes
  const isAsRead =
    stored && vectorFingerprint(stored.subarray(0, valuesLength(shape)), decodeDetails(shape, stored)) === fingerprint
  // A value that is longer than the vector, and whose rest is no message, matches no row.
  return isAsRead ? stored : new Uint8Array(valuesLength(shape) + 1).fill(0xff)
}

function checkNoRepeatedId(ids: readonly bigint[]): void {
  const seenIds = new Set<bigint>()
  for (const id of ids) {
    if (seenIds.has(id))
      throw dingoError(Errno.EVECTOR_ID_DUPLICATED, text('vectorRequests.repeatedId', { id: String(id) }))
    seenIds.add(id)
  }
}
