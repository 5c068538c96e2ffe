import { statSync } from 'node:fs'

const SUFFIXES = ['', '.ts', '.js', '/index.ts', '/index.js']

/** Completes the first of some URLs that names a file, as `tsc` does. They may be relative to `parentURL`. */
export function findImportedFile(targets: readonly string[], parentURL: string): string | undefined {
  const candidates = targets.flatMap((target) => [
    target.replace(/\.(m?)js$/, '.$1ts'),
    ...SUFFIXES.map((suffix) => target.replace(/\/$/, '') + suffix),
  ])
  return candidates.find((name) => statSync(new URL(name, parentURL), { throwIfNoEntry: false })?.isFile())
}
