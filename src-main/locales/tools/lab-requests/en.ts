/** Requests in the Lab that concern vectors, or several rows. */
export const en = {
  answer: 'answer: {summary}',
  answered: 'Answer to “{request}”: {summary}',
  done: 'done',
  nothing: 'nothing found',
  notSent: 'none, because the row had no value then',
  searchNear: 'search {table} near [{point}]',
  searchOddNear: 'search {table} for odd vectors near [{point}]',
} as const
