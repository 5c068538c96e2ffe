/** Reads an id, an index or a position from a part of the address, which users can edit. Undefined unless it is only digits. */
export function numberInAddress(part: unknown): number | undefined {
  const number = typeof part === 'string' && /^\d+$/.test(part) ? Number(part) : undefined
  return Number.isSafeInteger(number) ? number : undefined
}

/** Works like {@link numberInAddress}, but also returns undefined for 0, which is the id of nothing. */
export function idInAddress(part: unknown): number | undefined {
  const id = numberInAddress(part)
  return id === 0 ? undefined : id
}
