const MAX_STATUS_CHARACTERS = 2_000

/** gRPC sends status texts in a header, which must be short and valid Unicode. */
export function statusText(sentence: string): string {
  const short = sentence.length > MAX_STATUS_CHARACTERS ? `${sentence.slice(0, MAX_STATUS_CHARACTERS)}...` : sentence
  return short.replace(/\p{Surrogate}/gu, '\uFFFD')
}
