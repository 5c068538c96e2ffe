// The lines of a user's engine that no run has reached. A mistake in them cannot have been found.

import { formatSourceLine, type SourceStatement } from '#base/user-source'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'

/** The statements that have not run in one process, by the path of each file that it has loaded. */
export type UnreachedStatements = Readonly<Record<string, readonly SourceStatement[]>>

/** Some lines in a row, with the code of the first one. */
export type CodePlace = Pick<SourceStatement, 'path' | 'line' | 'endLine' | 'code'>

/** Returns the statements that have run in neither of two processes. */
export function unreachedInBoth(left: UnreachedStatements, right: UnreachedStatements): UnreachedStatements {
  const keyOf = ({ line, column, code }: SourceStatement) => `${line} ${column} ${code}`
  const shared = Object.entries(right).map(([path, statements]) => {
    const others = new Set((left[path] ?? statements).map(keyOf))
    return [path, statements.filter((statement) => others.has(keyOf(statement)))] as const
  })
  return { ...left, ...Object.fromEntries(shared) }
}

/** Joins statements that contain or follow each other into places, in the order of their lines. */
export function placesOf(unreached: UnreachedStatements): readonly CodePlace[] {
  const places: CodePlace[] = []
  for (const statements of Object.values(unreached)) {
    for (const { path, line, column, endLine, code } of statements.toSorted((left, right) => left.line - right.line)) {
      const last = places.at(-1)
      if (last?.path === path && line <= last.endLine + (column === 0 ? 1 : 0))
        places[places.length - 1] = { ...last, endLine: Math.max(last.endLine, endLine) }
      else places.push({ path, line, endLine, code })
    }
  }
  return places
}

/** Formats a place for a message, such as `cached.ts:42` or `cached.ts:42-45`. */
export const formatPlace = (place: CodePlace): string =>
  `${formatSourceLine(place)}${place.endLine > place.line ? `-${place.endLine}` : ''}`

/** Returns the sentence of a verdict about the code that never ran. `places` is undefined if that was not measured. */
export function describeNeverRan(places: readonly CodePlace[] | undefined): Text {
  if (places === undefined) return text('engines.linesNotMeasured')
  const count = places.reduce((sum, { line, endLine }) => sum + endLine - line + 1, 0)
  return count === 0 ? text('engines.allLinesRan') : text('engines.linesNeverRan', { count })
}
