// The plugin with which buf generates the JavaScript for proto/. It has the same exports as protoc-gen-es, which writes
// their type declarations. But each message, enum and service gets its own descriptor, so that
// database/rpc/lazy-descriptors.ts can build only those that a program uses.
import { tsEnum } from '@bufbuild/protobuf/codegenv2'
import { nestedTypes, protoCamelCase } from '@bufbuild/protobuf/reflect'
import { createEcmaScriptPlugin, runNodeJs } from '@bufbuild/protoplugin'

/** @import { DescEnum, DescFile, DescMessage, DescService } from '@bufbuild/protobuf' */
/** @import { GeneratedFile, Printable, Schema } from '@bufbuild/protoplugin' */
/** @typedef {DescMessage | DescEnum | DescService} Declaration */

/**
 * Returns a string literal with the JSON of a declaration. JSON is parsed much faster than the library's binary form.
 * @param {Declaration} declaration
 */
function jsonLiteral({ proto }) {
  const json = JSON.stringify(proto, function (key, value) {
    const isUsualName = key === 'jsonName' && value === protoCamelCase(this.name)
    return key === '$typeName' || isUsualName || (Array.isArray(value) && value.length === 0) ? undefined : value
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
  /** @type {(desc: DescFile | Declaration, builder: string, ...args: Printable[]) => void} */
  const exportDescriptor = (desc, builder, ...args) => {
    const call = [code.import(builder, './../lazy-descriptors'), '(', args.map((arg) => [arg, ', ']), ')']
    code.print(code.export('const', code.importSchema(desc).name), ' = /*@__PURE__*/ ', call)
  }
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
      else exportDescriptor(desc, 'lazyMessage', ...args, [...nestedTypes(desc)].length > 0)
    }
    if (desc.kind === 'enum')
      code.print(code.export('const', code.importShape(desc).name), ' = ', JSON.stringify(tsEnum(desc)))
  }
}

/** @param {Schema} schema */
function generate(schema) {
  for (const file of schema.files) generateFile(file, schema.generateFile(`${file.name}_pb.js`))
}

runNodeJs(createEcmaScriptPlugin({ name: 'protoc-plugin', version: 'v1', generateTs: generate, generateJs: generate }))
