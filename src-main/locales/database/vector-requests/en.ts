/** Why a store refuses a request about vectors. */
export const en = {
  noVectors: 'Region {region} has no vectors. Send this request to a region of a vector table.',
  empty: 'The list {field} is empty. Send at least one element.',
  tooMany: '{field} is {count}, but one request may have at most {most}. Split it.',
  tooLarge: 'The vectors have {bytes} bytes, but one request may have at most {most}. Split it.',
  notWithin: '{field} is {value}. Use {least} to {most}.',
  reversed: 'The first id, {start}, is greater than the end, {end}.',
  wrongId: '{id} is not a vector id. Use 1 to {most}.',
  repeatedId: 'The request has the id {id} more than once. Send each vector once.',
  noValues: 'Vector {id} has no values.',
  valueType: 'A vector has the value type {given}, but the index needs {needed}.',
  length:
    'A vector has {count} dimension, but {needed} are needed. | A vector has {count} dimensions, but {needed} are needed.',
  dimensionField: 'The dimension field of a vector is {given}. Set it to {needed}.',
  notOneByte: 'An element of binary_values has {bytes} bytes. Give each exactly one.',
  notFinite: 'A vector contains {value}, which has no distance to other vectors. Use finite numbers.',
  missingScalar: 'Vector {id} lacks the scalar value {name}, which the index requires.',
  scalarType: 'The scalar value {name} of vector {id} has the type {given}, but the index needs {needed}.',
  largeAnswer:
    'The answer would have more than {most} bytes or {elements} elements. Ask for fewer vectors, or without their data.',
  manyResults: 'More than {most} vectors are within the radius. Use a smaller radius, or fewer queries.',
  expression: 'The filter cannot run: {reason}.',
  tableFilter: 'This program does not filter by table_data. Filter by scalar values or ids.',
  unusedIds: 'The request has vector_ids, which only an id filter uses. Set vector_filter to VECTOR_ID_FILTER.',
  noMetric: 'The request has no valid {field}. Set it.',
} as const
