// Node 26 confines `node:sqlite`, which earlier releases do not. It also refuses what is harmless within the data
// directory: a temporary database, a database that is named by a URI, and the mere permission to load extensions.

// eslint-disable-next-line no-restricted-imports -- SQLite opens the machine's real files.
import { existsSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { fileURLToPath } from 'node:url'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/workbench-text'

type DatabaseClass = new (path: unknown, options?: object) => object

/** The parameters of a URI that a path and Node's options can express (https://sqlite.org/uri.html). */
const EXPRESSIBLE_PARAMETER = /^(?:mode=(?:ro|rw|rwc|memory)|cache=private|immutable=[01]|nolock=0)$/

/**
 * Lets a confined engine open its database as it could without confinement.
 * @param onDenial receives ENGINE_ACCESS_DENIED for what needs `--allow all`: loading an extension, which every release of
 * Node refuses in confinement, or a parameter that changes how SQLite locks or opens files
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
    construct(target, [name, ...rest]: ConstructorParameters<DatabaseClass>, subclass): object {
      // The empty name means a temporary database, which no other connection can see.
      const location = name === '' ? ':memory:' : name
      try {
        return Reflect.construct(target, [location, ...rest], subclass) as object
      } catch (thrown) {
        if (!(thrown instanceof Error && thrown.message.includes('permission model'))) throw thrown
      }
      const [path, options] = String(location).startsWith('file:') ? withoutUri(String(location), deny) : [location]
      const args = [path, { ...rest[0], ...options, allowExtension: false }]
      const database = Reflect.construct(target, args, subclass) as object
      return Object.assign(database, { loadExtension: () => deny('node:sqlite loadExtension') })
    },
  })
  syncBuiltinESMExports()
}

/** Returns the path and the options that open the same database as a URI. */
function withoutUri(uri: string, deny: (what: string) => never): [path: string, options?: object] {
  const [, name = '', query = ''] = /^file:([^?#]*)\??([^#]*)/.exec(uri) ?? []
  const parameters = query.split('&').filter(Boolean)
  const other = parameters.find((parameter) => !EXPRESSIBLE_PARAMETER.test(parameter))
  if (other !== undefined) deny(`node:sqlite ?${other}`)
  if (name === '' || parameters.includes('mode=memory')) return [':memory:']
  const path = name.startsWith('/') ? fileURLToPath(`file:${name}`) : decodeURIComponent(name)
  // Only a connection that cannot write refuses to create its file.
  const mustNotCreate = parameters.includes('mode=rw') && !existsSync(path)
  const readOnly = mustNotCreate || parameters.includes('mode=ro') || parameters.includes('immutable=1')
  return [path, readOnly ? { readOnly } : {}]
}
