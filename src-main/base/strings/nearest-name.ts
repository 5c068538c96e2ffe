/** Returns the name that is most similar to the typed one, or undefined if none is similar. */
export function nearestName(typedName: string, names: readonly string[]): string | undefined {
  let bestName: string | undefined
  let bestDistance = Math.max(1, Math.floor(typedName.length / 2)) + 1
  for (const name of names) {
    // The distance is at least the difference in length, and takes minutes for a pasted file.
    if (typedName.length - name.length >= bestDistance) continue
    const distance = name.startsWith(typedName) ? 1 : editDistance(typedName, name)
    if (distance < bestDistance) {
      bestName = name
      bestDistance = distance
    }
  }
  return bestName
}

/** Returns the Levenshtein distance, with two swapped neighbouring letters counting as one edit. */
function editDistance(left: string, right: string): number {
  let previousRow: readonly number[] = []
  let row = Array.from({ length: right.length + 1 }, (_, index) => index)
  for (let i = 1; i <= left.length; i++) {
    const nextRow = [i]
    for (let j = 1; j <= right.length; j++) {
      const substitutionCost = (row[j - 1] ?? 0) + (left[i - 1] === right[j - 1] ? 0 : 1)
      const isSwap = i > 1 && j > 1 && left[i - 1] === right[j - 2] && left[i - 2] === right[j - 1]
      const transpositionCost = isSwap ? (previousRow[j - 2] ?? 0) + 1 : Infinity
      nextRow.push(Math.min(substitutionCost, transpositionCost, (row[j] ?? 0) + 1, (nextRow[j - 1] ?? 0) + 1))
    }
    previousRow = row
    row = nextRow
  }
  return row[right.length] ?? 0
}
