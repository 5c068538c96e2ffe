/** Whether a shown text is the whole one. Each `…` in it matches any characters. */
export function isShortFor(shown: unknown, whole: string | undefined): boolean {
  if (typeof shown !== 'string' || whole === undefined) return shown === whole
  const pieces = shown.split('…').map((piece) => piece.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`))
  return new RegExp(`^${pieces.join('.*')}$`, 's').test(whole)
}

/** Whether two texts can be the same, if either of them may be shortened. */
export const areSameText = (one: unknown, other: string): boolean =>
  isShortFor(one, other) || isShortFor(other, String(one))
