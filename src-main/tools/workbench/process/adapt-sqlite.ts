// Node 26 confines `node:sqlite`, which earlier releases do not. It refuses two things that are harmless within the data
// directory: a file that is named by a URL, and the mere permission to load extensions.

import { syncBuiltinESMExports } from 'node:module'
import { fileURLToPath } from 'node:url'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/workbench-text'

type DatabaseClass = new (path: unknown, options?: object) => object

/**
 * Lets a confined engine open its database as it could without confinement.
 * @param onDenial receives ENGINE_ACCESS_DENIED for what needs `--allow all`: loading an extension, or a URI with parameters
 */
export function adaptSqlite(onDenial: (error: SandboxError) => void): void {
  const sqlite = process.getBuiltinModule('node:sqlite') as { DatabaseSync: DatabaseClass } | undefined
  if (sqlite === undefined) return
  const deny = (what: string): never => {
    const advice = text('engines.denied.allowAll')
    const error = new SandboxError('ENGINE_ACCESS_DENIED', text('engines.denied.other', { what }), { advice })
    onDenial(error)
    throw error
  }
  sqlite.DatabaseSync = new Proxy(sqlite.DatabaseSync, {
    construct(target, args: ConstructorParameters<DatabaseClass>, subclass): object {
      try {
        return Reflect.construct(target, args, subclass) as object
      } catch (thrown) {
        if (!(thrown instanceof Error && thrown.message.includes('permission model'))) throw thrown
      }
      const [location, options] = args
      const url = String(location).startsWith('file:') ? new URL(String(location)) : undefined
      // These modes are the default, and only create the file or not.
      if (!/^(?:\?mode=rwc?)?$/.test(url?.search ?? '')) deny(`node:sqlite ${url?.search}`)
      const plainArgs = [url === undefined ? location : fileURLToPath(url), { ...options, allowExtension: false }]
      const database = Reflect.construct(target, plainArgs, subclass) as object
      return Object.assign(database, { loadExtension: () => deny('node:sqlite loadExtension') })
    },
  })
  syncBuiltinESMExports()
}
