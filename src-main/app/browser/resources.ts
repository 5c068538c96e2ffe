import { diskError } from '#base/env/disk-error'
import type { ProgramResources } from '../session/machine'

const contentByPath = new Map(
  Object.entries(
    import.meta.glob<string>(
      // Two lessons are excluded, because they need RocksDB.
      ['../../../resources/{lessons,lab}/*', '!../../../resources/lessons/{memory-and-disk,inside-the-engine}.lesson'],
      { query: '?raw', import: 'default', eager: true },
    ),
  ).map(([path, content]) => [path.replace('../../../resources', ''), content]),
)

async function readResource(path: string): Promise<string> {
  // This file loads lazily, because only the Workbench needs it.
  if (path === '/engines/my-engine.mjs') return (await import('../../../resources/engines/my-engine.mjs?raw')).default
  const content = contentByPath.get(path)
  if (content === undefined) throw diskError('DISK_NOT_FOUND', 'read', path)
  return content
}

/** The program's resources, which are built into the worker. */
export const builtInResources: ProgramResources = {
  disk: {
    readFile: async (path) => new TextEncoder().encode(await readResource(path)),
    list: async (directory) =>
      [...contentByPath.keys()]
        .filter((path) => path.startsWith(`${directory}/`))
        .map((path) => ({ name: path.slice(directory.length + 1), kind: 'file' })),
  },
  lessonsDirectory: '/lessons',
  runsDirectory: '/lab',
  enginesDirectory: '/engines',
}
