/** A number of JSON with all its digits, which `JSON.parse` loses. */
export class ExactNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  /** A string if a number would lose digits. */
  toJSON(): number | string {
    const number = Number(this.text)
    return Math.abs(number) > Number.MAX_SAFE_INTEGER ? this.text : number
  }
}

/**
 * Writes JSON as `JSON.stringify` does, but with strings for 64-bit integers, whose digits many parsers lose, and for
 * `NaN`, `Infinity` and `-Infinity`, which would become null.
 */
export const jsonText = (value: unknown): string =>
  JSON.stringify(value, (_name, each: unknown) =>
    typeof each === 'bigint' || (typeof each === 'number' && !Number.isFinite(each)) ? String(each) : each,
  )

/** As `JSON.parse`, with an {@link ExactNumber} for each number. @throws SyntaxError */
export function parseExactJson(text: string): unknown {
  const plain: unknown = JSON.parse(text)
  return withExactNumbers(plain, JSON.parse(withQuotedNumbers(text)))
}

/** Skips strings by hand: a pattern for strings fails with some millions of characters. @param text valid JSON */
function withQuotedNumbers(text: string): string {
  const parts: string[] = []
  let at = 0
  for (let open = text.indexOf('"'); open >= 0; open = text.indexOf('"', at)) {
    let close = text.indexOf('"', open + 1)
    while (isEscaped(text, close)) close = text.indexOf('"', close + 1)
    parts.push(quoteNumbers(text.slice(at, open)), text.slice(open, close + 1))
    at = close + 1
  }
  return [...parts, quoteNumbers(text.slice(at))].join('')
}

const quoteNumbers = (text: string): string => text.replace(/-?\d[\d.eE+-]*/g, '"$&"')

function isEscaped(text: string, at: number): boolean {
  let backslashes = 0
  while (text[at - 1 - backslashes] === '\\') backslashes += 1
  return backslashes % 2 === 1
}

/** @param quoted the same value with its numbers as strings */
function withExactNumbers(plain: unknown, quoted: unknown): unknown {
  if (typeof plain === 'number') return new ExactNumber(quoted as string)
  if (typeof plain !== 'object' || plain === null) return plain
  if (Array.isArray(plain)) return plain.map((each, place) => withExactNumbers(each, (quoted as unknown[])[place]))
  const members = quoted as Readonly<Record<string, unknown>>
  return Object.fromEntries(Object.entries(plain).map(([name, each]) => [name, withExactNumbers(each, members[name])]))
}
