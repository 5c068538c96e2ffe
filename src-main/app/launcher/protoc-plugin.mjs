// The plugin with which buf generates the JavaScript for proto/. It has the same exports as protoc-gen-es, which writes
// their type declarations. But each message, enum and service gets its own descriptor, so that
// database/rpc/lazy-descriptors.ts can build only those that a program uses.
import { createRequire } from 'node:module'
import { nestedTypes, protoCamelCase } from '@bufbuild/protobuf/reflect'
import { createEcmaScriptPlugin, runNodeJs } from '@bufbuild/protoplugin'

/** @import { DescEnum, DescFile, DescMessage, DescService } from '@bufbuild/protobuf' */
/** @import { GeneratedFile, Printable, Schema } from '@bufbuild/protoplugin' */
/** @typedef {DescMessage | DescEnum | DescService} Declaration */

const OPTIONAL_LABEL = 1

/** @type {Readonly<Record<string, readonly string[]>>} */
const columns = createRequire(import.meta.url)('../../database/rpc/descriptor-columns.json')

/**
 * Returns a string literal with the JSON of a declaration. JSON is parsed much faster than the library's binary form.
 * To keep it short, the items of lists are rows with the columns of descriptor-columns.json, and used types are numbers.
 * @param {Declaration} declaration
 */
function jsonLiteral(declaration) {
  const usedNames = typesUsedBy(declaration).map(({ typeName }) => `.${typeName}`)
  /** @type {(item: Record<string, unknown>, names: readonly string[]) => unknown[]} */
  const rowOf = (item, names) => {
    const row = names.map((name) => {
      const value = Object.hasOwn(item, name) ? item[name] : null
      if (name === 'label' && value === OPTIONAL_LABEL) return null
      if (name === 'jsonName' && value === protoCamelCase(String(item['name']))) return null
      return typeof value === 'string' && usedNames.includes(value) ? usedNames.indexOf(value) : value
    })
    return row.slice(0, row.findLastIndex((value) => value !== null) + 1)
  }
  const json = JSON.stringify({ ...declaration.proto, name: undefined }, (key, value) => {
    if (key === '$typeName' || (Array.isArray(value) && value.length === 0)) return undefined
    const names = columns[key]
    return names ? value.map((/** @type {Record<string, unknown>} */ item) => rowOf(item, names)) : value
  })
  return `'${json.replaceAll(/['\\]/g, '\\$&')}'`
}

/** @type {(type: DescMessage | DescEnum) => DescMessage | DescEnum} */
const outermost = (type) => (type.parent === undefined ? type : outermost(type.parent))

/**
 * Returns the other top-level types to which a declaration refers.
 * @param {Declaration} declaration
 */
function typesUsedBy(declaration) {
  const types = [declaration, ...(declaration.kind === 'message' ? nestedTypes(declaration) : [])].flatMap((part) => {
    if (part.kind === 'service') return part.methods.flatMap(({ input, output }) => [input, output])
    return part.kind === 'message' ? part.fields.flatMap((field) => field.message ?? field.enum ?? []) : []
  })
  return [...new Set(types.map(outermost))].filter((type) => type !== declaration)
}

/**
 * @param {DescFile} file
 * @param {GeneratedFile} code
 */
function generateFile(file, code) {
  if (file.proto.syntax !== 'proto3') throw new Error(`${file.proto.name} must have the syntax proto3.`)
  /** @type {(name: string, builder: string, ...args: Printable[]) => void} */
  const exportCall = (name, builder, ...args) => {
    const call = [code.import(builder, './../lazy-descriptors'), '(', args.map((arg) => [arg, ', ']), ')']
    code.print(code.export('const', name), ' = /*@__PURE__*/ ', call)
  }
  /** @type {(desc: DescFile | Declaration, builder: string, ...args: Printable[]) => void} */
  const exportDescriptor = (desc, builder, ...args) => exportCall(code.importSchema(desc).name, builder, ...args)
  /** @type {(descs: ReadonlyArray<DescFile | Declaration>) => Printable} */
  const lazyList = (descs) => ['() => ', code.array(descs.map((desc) => code.importSchema(desc)))]

  const parts = lazyList([...file.dependencies, ...file.messages, ...file.enums, ...file.services])
  exportDescriptor(file, 'lazyFile', code.string(file.name), code.string(file.proto.package), parts)
  for (const desc of nestedTypes(file)) {
    if (desc.kind === 'extension')
      throw new Error(`${desc.typeName} is an extension, which this plugin cannot generate.`)
    const typeName = code.string(desc.typeName)
    if (desc.kind !== 'service' && desc.parent !== undefined) {
      exportDescriptor(desc, 'lazyNestedType', typeName, code.importSchema(desc.parent))
    } else {
      const args = [typeName, jsonLiteral(desc), lazyList(typesUsedBy(desc))]
      if (desc.kind === 'service') exportDescriptor(desc, 'lazyService', ...args, code.importSchema(file))
      else if (desc.kind === 'enum') exportDescriptor(desc, 'lazyEnum', ...args.slice(0, 2))
      else if ([...nestedTypes(desc)].length > 0) exportDescriptor(desc, 'lazyMessage', ...args, true)
      else exportDescriptor(desc, 'lazyMessage', ...args.slice(0, typesUsedBy(desc).length > 0 ? 3 : 2))
    }
    if (desc.kind === 'enum') {
      const numbers = JSON.stringify(Object.fromEntries(desc.values.map((value) => [value.localName, value.number])))
      exportCall(code.importShape(desc).name, 'enumObject', numbers)
    }
  }
}

/** @param {Schema} schema */
function generate(schema) {
  for (const file of schema.files) generateFile(file, schema.generateFile(`${file.name}_pb.js`))
}

runNodeJs(createEcmaScriptPlugin({ name: 'protoc-plugin', version: 'v1', generateTs: generate, generateJs: generate }))
