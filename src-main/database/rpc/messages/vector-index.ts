import { create, toBinary } from '@bufbuild/protobuf'
import type { Region } from '#database/model/region'
import type { VectorIndexDefinition, VectorIndexKind, VectorMetric } from '#database/model/vector-index'
import {
  IndexParameterSchema,
  IndexType,
  MetricType,
  ScalarFieldType,
  VectorIndexType,
  type IndexParameter,
  type VectorIndexParameter,
} from '#proto/dingodb/common_pb'
import { enumName, enumValue } from './enums'

type ParameterName = NonNullable<VectorIndexParameter['vectorIndexParameter']['case']>

const KINDS: Readonly<Record<VectorIndexKind, readonly [VectorIndexType, ParameterName]>> = {
  flat: [VectorIndexType.FLAT, 'flatParameter'],
  hnsw: [VectorIndexType.HNSW, 'hnswParameter'],
  bruteforce: [VectorIndexType.BRUTEFORCE, 'bruteforceParameter'],
  'binary-flat': [VectorIndexType.BINARY_FLAT, 'binaryFlatParameter'],
  'ivf-flat': [VectorIndexType.IVF_FLAT, 'ivfFlatParameter'],
  'ivf-pq': [VectorIndexType.IVF_PQ, 'ivfPqParameter'],
  diskann: [VectorIndexType.DISKANN, 'diskannParameter'],
  'binary-ivf-flat': [VectorIndexType.BINARY_IVF_FLAT, 'binaryIvfFlatParameter'],
}

const METRIC_TYPES: Readonly<Record<VectorMetric, MetricType>> = {
  l2: MetricType.L2,
  'inner-product': MetricType.INNER_PRODUCT,
  cosine: MetricType.COSINE,
  hamming: MetricType.HAMMING,
}

const CPP_SCALAR_TYPES: Readonly<Partial<Record<ScalarFieldType, ScalarFieldType>>> = {
  [ScalarFieldType.BOOL]: ScalarFieldType.BOOL,
  [ScalarFieldType.INT8]: ScalarFieldType.INT64,
  [ScalarFieldType.INT16]: ScalarFieldType.INT64,
  [ScalarFieldType.INT32]: ScalarFieldType.INT64,
  [ScalarFieldType.INT64]: ScalarFieldType.INT64,
  [ScalarFieldType.FLOAT32]: ScalarFieldType.DOUBLE,
  [ScalarFieldType.DOUBLE]: ScalarFieldType.DOUBLE,
  [ScalarFieldType.STRING]: ScalarFieldType.STRING,
  [ScalarFieldType.DATETIME]: ScalarFieldType.STRING,
}

/**
 * Widens a scalar type to one that DingoDB's C++ and Python SDKs can read: BOOL, INT64, DOUBLE or STRING
 * (vector_common.h). Returns undefined if none of them holds all its values.
 */
export const cppScalarTypeOf = (type: ScalarFieldType): ScalarFieldType | undefined => CPP_SCALAR_TYPES[type]

/** Converts a protobuf enum value to a distance metric. Returns undefined for NONE and for unknown values. */
export const vectorMetricOf = (type: MetricType): VectorMetric | undefined =>
  (Object.keys(METRIC_TYPES) as VectorMetric[]).find((metric) => METRIC_TYPES[metric] === type)

/** Converts a distance metric to its protobuf enum value. */
export const metricTypeOf = (metric: VectorMetric): MetricType => METRIC_TYPES[metric]

/** Converts a protobuf enum value to a kind of index. Returns undefined for NONE and for unknown values. */
export const vectorIndexKindOf = (type: VectorIndexType): VectorIndexKind | undefined =>
  (Object.keys(KINDS) as VectorIndexKind[]).find((kind) => KINDS[kind][0] === type)

/**
 * Reads the definition of a vector index. Returns undefined if the message describes another kind of index, or lacks
 * the metric or the parameters of its type.
 */
export function vectorIndexOf(message: IndexParameter | undefined): VectorIndexDefinition | undefined {
  if (message?.indexType !== IndexType.VECTOR || message.vectorIndexParameter === undefined) return undefined
  const { vectorIndexType, vectorIndexParameter: parameter, scalarSchema } = message.vectorIndexParameter
  const type = vectorIndexKindOf(vectorIndexType)
  if (type === undefined || parameter.case === undefined || parameter.case !== KINDS[type][1]) return undefined
  const metric = vectorMetricOf(parameter.value.metricType)
  if (metric === undefined) return undefined
  const hnsw = parameter.case === 'hnswParameter' ? parameter.value : undefined
  return {
    type,
    metric,
    dimension: parameter.value.dimension,
    ...(hnsw && { hnsw: { nlinks: hnsw.nlinks, efConstruction: hnsw.efConstruction, maxElements: hnsw.maxElements } }),
    scalarSchema: (scalarSchema?.fields ?? []).map(({ key, fieldType, enableSpeedUp }) => ({
      key,
      type: enumName(ScalarFieldType, fieldType),
      isSpedUp: enableSpeedUp,
    })),
  }
}

/** Converts the definition of a vector index to its protobuf message. */
export function indexParameterMessage(index: VectorIndexDefinition): IndexParameter {
  const [vectorIndexType, parameterName] = KINDS[index.type]
  const value = { dimension: index.dimension, metricType: METRIC_TYPES[index.metric], ...index.hnsw }
  const fields = index.scalarSchema.map(({ key, type, isSpedUp }) => ({
    key,
    fieldType: enumValue(ScalarFieldType, type),
    enableSpeedUp: isSpedUp,
  }))
  return create(IndexParameterSchema, {
    indexType: IndexType.VECTOR,
    vectorIndexParameter: {
      vectorIndexType,
      vectorIndexParameter: { case: parameterName, value },
      ...(fields.length > 0 && { scalarSchema: { fields } }),
    },
  })
}

/** Converts a protobuf message to the fields of a {@link Region} that describe its index. */
export function indexFieldsOf(message: IndexParameter | undefined): Pick<Region, 'indexParameter' | 'vectorIndex'> {
  const vectorIndex = vectorIndexOf(message)
  return { indexParameter: message && toBinary(IndexParameterSchema, message), ...(vectorIndex && { vectorIndex }) }
}
