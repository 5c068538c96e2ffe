import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { vectorMetricOf } from '#database/rpc/messages/vector-index'
import { text } from '#locales/database/text'
import type { Vector } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { AlgorithmType } from '#proto/dingodb/index_pb'
import type { UtilService } from '#proto/dingodb/util_pb'
import { distanceBetween, toUnitLength } from './distance'
import { valuesOf, type VectorValues } from './stored-vector'
import { checkVectorCount, checkVectorShape } from './vector-checks'

/** The maximum number of vector pairs per request. The work blocks the store, so it must end well within an election timeout. */
const MAX_PAIRS = 1_000_000
const MAX_COMPARED_VALUES = 100_000_000

/**
 * Creates the handler of VectorCalcDistance, which compares the vectors in its request. Both algorithm types
 * give the same numbers.
 */
export function createUtilService(): ServiceHandlers<typeof UtilService> {
  return {
    vectorCalcDistance({ algorithmType, metricType, opLeftVectors: left, opRightVectors: right, isReturnNormlize }) {
      const [firstVector] = left
      if (firstVector === undefined || right.length === 0) return {}
      const metric = vectorMetricOf(metricType)
      if (metric === undefined || algorithmType === AlgorithmType.ALGORITHM_NONE) {
        throw dingoError(
          Errno.EILLEGAL_PARAMTETERS,
          text('vectorRequests.noMetric', { field: metric === undefined ? 'metric_type' : 'algorithm_type' }),
        )
      }
      const shape =
        metric === 'hamming'
          ? ({ type: 'binary-flat', dimension: 8 * firstVector.binaryValues.length } as const)
          : ({ type: 'flat', dimension: firstVector.floatValues.length } as const)
      const maxPairs = Math.min(MAX_PAIRS, Math.floor(MAX_COMPARED_VALUES / shape.dimension))
      checkVectorCount('op_left_vectors × op_right_vectors', left.length * right.length, maxPairs)
      const prepare = (vector: Vector) => {
        checkVectorShape(shape, vector)
        return valuesOf(vector)
      }
      const leftValues = left.map(prepare)
      const rightValues = right.map(prepare)
      const distances = leftValues.map((a) => ({
        internalDistances: rightValues.map((b) => distanceBetween(metric, a, b)),
      }))
      if (!isReturnNormlize) return { distances }
      if (metric === 'hamming') return { distances, opLeftVectors: left, opRightVectors: right }
      const messageOf = (values: VectorValues) => ({
        dimension: values.length,
        floatValues: [...(metric === 'cosine' ? toUnitLength(values) : values)],
      })
      return { distances, opLeftVectors: leftValues.map(messageOf), opRightVectors: rightValues.map(messageOf) }
    },
  }
}
