import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { create } from '@bufbuild/protobuf'
import {
  FieldDescriptorProto_Label,
  FieldDescriptorProto_Type,
  FileDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt'
import protobuf from 'protobufjs'

const { Enum, MapField, Service, Type } = protobuf
const { MESSAGE, ENUM } = FieldDescriptorProto_Type
const { OPTIONAL, REPEATED } = FieldDescriptorProto_Label

/**
 * Parses all `.proto` files of a folder. Supports only the parts of proto3 that this project uses: no options or extensions.
 *
 * @param {string} folder
 * @returns {import('@bufbuild/protobuf/wkt').FileDescriptorProto[]} each after the files that it imports
 */
export function describeProtos(folder) {
  const root = new protobuf.Root()
  /** @type {Map<string, { packageName: string, imports: string[] }>} */
  const files = new Map()
  const read = (/** @type {string} */ name) => {
    if (files.has(name)) return
    // The parser copies it into everything that it creates.
    Object.assign(protobuf.parse, { filename: name })
    const { package: packageName = '', imports = [] } = protobuf.parse(readFileSync(join(folder, name), 'utf8'), root, {
      keepCase: true,
    })
    // Imported files come first.
    imports.forEach(read)
    files.set(name, { packageName, imports })
  }
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll('\\', '/'))
    .filter((name) => name.endsWith('.proto'))
    .sort()
    .forEach(read)
  root.resolveAll()
  return [...files].map(([name, { packageName, imports }]) => {
    const content = namespaceOf(root, packageName).nestedArray.filter(({ filename }) => filename === name)
    return create(FileDescriptorProtoSchema, {
      name,
      package: packageName,
      dependency: imports,
      messageType: content.filter((item) => item instanceof Type).map(describeMessage),
      enumType: content.filter((item) => item instanceof Enum).map(describeEnum),
      service: content.filter((item) => item instanceof Service).map(describeService),
      syntax: 'proto3',
    })
  })
}

const namespaceOf = (/** @type {protobuf.Root} */ root, /** @type {string} */ name) =>
  /** @type {protobuf.Namespace} */ (root.lookup(name))

/**
 * @param {protobuf.Type} type
 * @returns {import('@bufbuild/protobuf').MessageInitShape<typeof import('@bufbuild/protobuf/wkt').DescriptorProtoSchema>}
 */
function describeMessage(type) {
  const maps = type.fieldsArray.filter((field) => field instanceof MapField)
  // Those of optional fields come last.
  const oneofs = type.oneofsArray.toSorted(
    (one, other) => Number(one.isProto3Optional) - Number(other.isProto3Optional),
  )
  return {
    name: type.name,
    field: type.fieldsArray.map((field) => describeField(field, oneofs)),
    nestedType: [
      ...type.nestedArray.filter((item) => item instanceof Type).map(describeMessage),
      ...maps.map(describeMapEntry),
    ],
    enumType: type.nestedArray.filter((item) => item instanceof Enum).map(describeEnum),
    oneofDecl: oneofs.map(({ name }) => ({ name })),
    reservedRange: (type.reserved ?? []).flatMap((range) =>
      typeof range === 'string' ? [] : [{ start: Number(range[0]), end: Number(range[1]) + 1 }],
    ),
  }
}

/** @param {protobuf.Field} field @param {protobuf.OneOf[]} oneofs */
function describeField(field, oneofs) {
  const isMap = field instanceof MapField
  const option = Object.keys(field.options ?? {}).find((each) => each !== 'proto3_optional')
  if (option !== undefined) throw new Error(`The option ${option} of ${field.fullName} is not supported. Remove it.`)
  return {
    name: field.name,
    number: field.id,
    label: field.repeated || isMap ? REPEATED : OPTIONAL,
    ...(isMap ? { type: MESSAGE, typeName: `${field.parent?.fullName ?? ''}.${entryName(field)}` } : typeOf(field)),
    ...(field.partOf !== null && { oneofIndex: oneofs.indexOf(field.partOf) }),
    ...(field.options?.proto3_optional === true && { proto3Optional: true }),
  }
}

/** @param {string} name such as `int64` */
const scalar = (name) =>
  FieldDescriptorProto_Type[/** @type {keyof typeof FieldDescriptorProto_Type} */ (name.toUpperCase())]

const typeOf = (/** @type {protobuf.FieldBase} */ { type, resolvedType }) =>
  resolvedType === null
    ? { type: scalar(type) }
    : { type: resolvedType instanceof Enum ? ENUM : MESSAGE, typeName: resolvedType.fullName }

/** Returns the name that protoc gives to the message for the entries of a map. */
const entryName = (/** @type {protobuf.FieldBase} */ { name }) =>
  `${name.replace(/(?:^|_)(.)/g, (_, /** @type {string} */ first) => first.toUpperCase())}Entry`

const describeMapEntry = (/** @type {protobuf.MapField} */ field) => ({
  name: entryName(field),
  field: [
    { name: 'key', number: 1, label: OPTIONAL, type: scalar(field.keyType) },
    { name: 'value', number: 2, label: OPTIONAL, ...typeOf(field) },
  ],
  options: { mapEntry: true },
})

const describeEnum = (/** @type {protobuf.Enum} */ { name, values }) => ({
  name,
  value: Object.entries(values).map(([valueName, number]) => ({ name: valueName, number })),
})

const describeService = (/** @type {protobuf.Service} */ { name, methodsArray }) => ({
  name,
  method: methodsArray.map((method) => ({
    name: method.name,
    inputType: method.resolvedRequestType?.fullName ?? '',
    outputType: method.resolvedResponseType?.fullName ?? '',
    ...(method.requestStream && { clientStreaming: true }),
    ...(method.responseStream && { serverStreaming: true }),
  })),
})
