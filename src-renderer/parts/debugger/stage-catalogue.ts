import { operationNames, type OperationName } from '#database/tracing/common/stages'

const mostUsed: readonly OperationName[] = ['KvPut', 'KvGet', 'KvBatchPut', 'KvBatchGet']

/** The names of all operations that can be traced, with the most used ones first. */
export const allOperations = [...mostUsed, ...operationNames.filter((name) => !mostUsed.includes(name))]
