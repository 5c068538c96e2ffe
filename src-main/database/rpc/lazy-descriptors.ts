// The generated code creates its descriptors with these functions; see app/launcher/protoc-plugin.mjs.
//
// The code of protoc-gen-es builds all descriptors of a .proto file when its module loads. The protocol has about 800
// messages, and a short command uses a tenth of them. So here each export is a proxy. When a property is first read, it
// lets the protobuf library build the descriptor, as the only content of a small file.
//
// A field's `message` and a method's `input`, `output` and `parent` are the exported proxies, so `===` works for them.
// It does not work for nested types, for a message's reference to itself, or for a field's `parent`. Each `proto` is a
// plain object, which `create` turns into a message.

import {
  createFileRegistry,
  type DescEnum,
  type DescFile,
  type DescMessage,
  type DescService,
} from '@bufbuild/protobuf'
import { protoCamelCase } from '@bufbuild/protobuf/reflect'
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt'
import columns from './descriptor-columns.json'

type Descriptor = DescFile | DescMessage | DescEnum | DescService
type Descriptors = () => readonly Descriptor[]

/** Returns a descriptor that is built when a property other than the `known` ones is first read. */
function lazily<Desc extends Descriptor>(known: Partial<Desc>, build: () => Desc | undefined): Desc {
  let built: Desc | undefined
  return new Proxy(known as Desc, {
    get: (_, key) => (Object.hasOwn(known, key) ? known : (built ??= build()))?.[key as keyof Desc],
  })
}

/** Sorts descriptors into the lists of a file. */
const listsOf = (parts: readonly Descriptor[]) => ({
  dependencies: parts.filter((part) => part.kind === 'file'),
  messages: parts.filter((part) => part.kind === 'message'),
  enums: parts.filter((part) => part.kind === 'enum'),
  services: parts.filter((part) => part.kind === 'service'),
  extensions: [],
})

const EMPTY_FILE = { syntax: 'proto3', dependency: [], messageType: [], enumType: [], service: [], extension: [] }

/** Builds a file with one top-level declaration, which may refer to `usedTypes`. */
function buildFile(typeName: string, content: Partial<FileDescriptorProto>, usedTypes: readonly Descriptor[] = []) {
  const imported = { kind: 'file', proto: { name: 'imported' }, ...listsOf(usedTypes) } as unknown as DescFile
  const proto = {
    ...EMPTY_FILE,
    ...content,
    $typeName: 'google.protobuf.FileDescriptorProto',
    name: typeName,
    package: typeName.slice(0, typeName.lastIndexOf('.')),
    dependency: [imported.proto.name],
  } as FileDescriptorProto
  return createFileRegistry(proto, () => imported).getFile(typeName)
}

const columnsByList = new Map(Object.entries(columns))
const TYPE_COLUMNS = new Set(['typeName', 'inputType', 'outputType'])

/** Parses the JSON of a declaration. Its lists have rows instead of objects, and indexes instead of the names of `usedTypes`. */
function parseDeclaration<Proto>(typeName: string, json: string, usedTypes: readonly Descriptor[] = []): Proto {
  const entryOf = (name: string, value: unknown) => {
    const isIndex = TYPE_COLUMNS.has(name) && typeof value === 'number'
    return [name, isIndex ? `.${(usedTypes[value] as DescMessage).typeName}` : value] as const
  }
  const proto = JSON.parse(json, (key, value: unknown) => {
    const names = columnsByList.get(key)
    if (names === undefined) return value
    return (value as unknown[][]).map((row) =>
      Object.fromEntries(row.flatMap((cell, at) => (cell === null ? [] : [entryOf(names[at] ?? '', cell)]))),
    )
  }) as Proto
  return { ...proto, name: typeName.slice(typeName.lastIndexOf('.') + 1) }
}

const OPTIONAL_LABEL = 1

/** Restores what the generator omits to keep the code short: empty lists, and the usual labels and JSON names of fields. */
const restoreMessage = ({ field = [], nestedType = [], ...rest }: Partial<DescriptorProto>): DescriptorProto =>
  ({
    enumType: [],
    extension: [],
    oneofDecl: [],
    ...rest,
    field: field.map((each) => Object.assign({ label: OPTIONAL_LABEL, jsonName: protoCamelCase(each.name) }, each)),
    nestedType: nestedType.map(restoreMessage),
  }) as DescriptorProto

/** The library searches each imported message for nested types, which must not build the messages that have none. */
const NO_NESTED_TYPES = { nestedMessages: [], nestedEnums: [], nestedExtensions: [] }

/** Returns the descriptor of a top-level message. `json` is its DescriptorProto. */
export const lazyMessage = (
  typeName: string,
  json: string,
  usedTypes: Descriptors = () => [],
  hasNestedTypes = false,
) =>
  lazily<DescMessage>({ kind: 'message', typeName, ...(!hasNestedTypes && NO_NESTED_TYPES) }, () => {
    const messageType = [restoreMessage(parseDeclaration<DescriptorProto>(typeName, json, usedTypes()))]
    return buildFile(typeName, { messageType }, usedTypes())?.messages[0]
  })

/** Returns the descriptor of a top-level enum. `json` is its EnumDescriptorProto. */
export const lazyEnum = (typeName: string, json: string) =>
  lazily<DescEnum>(
    { kind: 'enum', typeName },
    () => buildFile(typeName, { enumType: [parseDeclaration<DescEnum['proto']>(typeName, json)] })?.enums[0],
  )

/** Returns the object of a TypeScript enum, which also maps each number to its name. */
export const enumObject = (numbers: Readonly<Record<string, number>>): Record<string, string | number> => ({
  ...numbers,
  ...Object.fromEntries(Object.entries(numbers).map(([name, number]) => [number, name])),
})

/** Returns the descriptor of a message or enum that is declared inside a message. */
export const lazyNestedType = (typeName: string, parent: DescMessage) =>
  lazily<DescMessage | DescEnum>({ typeName }, () =>
    [...parent.nestedMessages, ...parent.nestedEnums].find((type) => type.typeName === typeName),
  )

/** Returns the descriptor of a service in `file`. `json` is its ServiceDescriptorProto. */
export function lazyService(typeName: string, json: string, usedTypes: Descriptors, file: DescFile): DescService {
  const parent = lazily<DescService>({ kind: 'service', typeName, file }, () => {
    const proto = parseDeclaration<DescService['proto']>(typeName, json, usedTypes())
    const service = buildFile(typeName, { service: [proto] }, usedTypes())?.services[0]
    for (const method of service?.methods ?? []) Object.assign(method, { parent })
    return service
  })
  return parent
}

/** Returns the descriptor of a whole file. `parts` are its imports and its top-level declarations. */
export const lazyFile = (name: string, packageName: string, parts: Descriptors) =>
  lazily<DescFile>({ kind: 'file', name }, () => {
    const lists = listsOf(parts())
    const proto = {
      ...EMPTY_FILE,
      name: `${name}.proto`,
      package: packageName,
      dependency: lists.dependencies.map((file) => `${file.name}.proto`),
      messageType: lists.messages.map((message) => message.proto),
      enumType: lists.enums.map((type) => type.proto),
      service: lists.services.map((service) => service.proto),
    }
    return { ...buildFile(`${packageName}.`, {}), ...lists, proto } as unknown as DescFile
  })
