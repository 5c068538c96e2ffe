// Fails if two files of the program export the same name. `npm run lint` runs it in the project's folder.
// Reads lines instead of syntax trees, which would take seconds: oxfmt starts each export on a line of its own.
import { readdirSync, readFileSync } from 'node:fs'

const FOLDERS = ['src-main', 'src-renderer']
const SOURCE = /\.(ts|mjs|vue)$/
/** Both languages share their names; generated code and the stand-ins for Node's modules cannot choose theirs. */
const EXEMPT = /^src-main\/(words|database\/rpc\/generated|app\/browser\/node)\//

const DECLARATION =
  /^export (?:(?:declare|abstract|async) )*(?:function\*?|class|interface|type|(?:const )?enum|const|let|namespace) ([\w$]+)/gm
const EXPORT_LIST = /^export (?:type |const )?\{([^}]*)\}( from)?/gm
const IMPORT_LIST = /^import [^{'\n]*\{([^}]*)\}/gm

/** @param {string} list such as `a, b as c` */
const itemsOf = (list) => list.split(',').flatMap((item) => item.trim().replace(/^type /, '') || [])

/**
 * The names that a file exports, without those that it only passes on.
 *
 * @param {string} code
 */
function ownExports(code) {
  const imported = [...code.matchAll(IMPORT_LIST)].flatMap(([, list]) => itemsOf(list))
  const names = new Set([...code.matchAll(DECLARATION)].map(([, name]) => name))
  for (const [, list, from] of code.matchAll(EXPORT_LIST)) {
    for (const item of itemsOf(list)) {
      const [, newName] = item.split(/ as |: /)
      if (newName !== undefined) names.add(newName)
      else if (from === undefined && !imported.includes(item)) names.add(item)
    }
  }
  return names
}

const files = FOLDERS.flatMap((folder) =>
  readdirSync(folder, { recursive: true }).map((name) => `${folder}/${name.replaceAll('\\', '/')}`),
).filter((file) => SOURCE.test(file) && !EXEMPT.test(file))

const firstFileOf = new Map()
for (const file of files.sort()) {
  for (const name of ownExports(readFileSync(file, 'utf8'))) {
    const first = firstFileOf.get(name)
    if (first === undefined) {
      firstFileOf.set(name, file)
      continue
    }
    console.error(`${first} and ${file} both export ${name}. Keep one if they are the same thing, or rename one.`)
    process.exitCode = 1
  }
}
