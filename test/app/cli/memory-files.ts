import { sep } from 'node:path'

const withSlashes = (path: string) => path.replaceAll(sep, '/')

/** Maps paths, written with `/`, to file contents. On Windows it also accepts `\`, as the real file system does. */
export class MemoryFiles extends Map<string, Uint8Array> {
  override get(path: string): Uint8Array | undefined {
    return super.get(withSlashes(path))
  }

  override has(path: string): boolean {
    return super.has(withSlashes(path))
  }

  override set(path: string, bytes: Uint8Array): this {
    return super.set(withSlashes(path), bytes)
  }

  /** Returns the paths of all files below a folder, relative to it. */
  below(folder: string): readonly string[] {
    const prefix = `${withSlashes(folder)}/`
    return [...this.keys()].flatMap((path) => (path.startsWith(prefix) ? path.slice(prefix.length) : []))
  }
}
