/**
 * The generated code calls this file in place of `fileDesc` of Protocol Buffers, which decodes and describes all fields of all
 * messages when a program starts. That took half of the time of a command such as `put`, which needs about 30 of 800 messages.
 */
import type { DescEnum, DescFile, DescMessage } from '@bufbuild/protobuf'
import { createFileRegistry } from '@bufbuild/protobuf'
import { protoCamelCase } from '@bufbuild/protobuf/reflect'
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt'

/** A message without its fields, which are in the given line of the file's description. Empty lists are left out. */
interface Outline extends Pick<DescriptorProto, 'name'>, Partial<Pick<DescriptorProto, 'enumType' | 'options'>> {
  readonly line: number
  readonly nestedType?: readonly Outline[]
}

type ShortField = readonly [name: string, number: number, label: number, type: number, more?: object]

interface Source {
  readonly file: DescFile
  /** Has no messages, enums or services. */
  readonly head: FileDescriptorProto
  readonly lines: readonly string[]
}

/** The messages and enums of all loaded files, by their full names with a leading dot. */
const types = new Map<string, DescMessage | DescEnum>()

/**
 * Describes a `.proto` file. The fields of each message are parsed and described when they are first used.
 *
 * @param text JSON lines, as app/launcher/generate-code.mjs writes them: the FileDescriptorProto with outlines of its messages,
 * then the rest of each message. `proto` of the result puts them together: plain data, which `create` turns into a message
 */
export function lazyFileDesc(text: string, imports: readonly DescFile[] = []): DescFile {
  const lines = text.split('\n')
  const proto = JSON.parse(lines[0] ?? '') as Omit<FileDescriptorProto, 'messageType'> & { messageType: Outline[] }
  const head = { ...proto, messageType: [], enumType: [], service: [] }
  const file = describePart(head, {})
  const source = { file, head, lines }
  const enums = describeEnums(source, proto.enumType, undefined)
  const messages = proto.messageType.map((outline) => new LazyMessage(source, outline, undefined))
  const used = proto.service.flatMap(({ method }) => method.flatMap((each) => [each.inputType, each.outputType]))
  const services = describePart(head, { service: proto.service }, used).services
  for (const service of services) Object.assign(service, { file })
  let whole: FileDescriptorProto | undefined
  return Object.defineProperty(Object.assign(file, { enums, messages, services, dependencies: imports }), 'proto', {
    get: () => (whole ??= { ...proto, messageType: proto.messageType.map((outline) => protoOf(outline, lines)) }),
  })
}

/**
 * The library describes only whole files, so a part of one gets a file of its own.
 *
 * @param used the full names of the types that the part refers to
 */
function describePart(
  head: FileDescriptorProto,
  part: Partial<Pick<FileDescriptorProto, 'package' | 'messageType' | 'enumType' | 'service'>>,
  used: readonly string[] = [],
): DescFile {
  const found = used.flatMap((name) => types.get(name) ?? [])
  const imported = {
    kind: 'file',
    proto: { name: 'imported' },
    dependencies: [],
    messages: found.filter((type) => type.kind === 'message'),
    enums: found.filter((type) => type.kind === 'enum'),
    extensions: [],
    services: [],
  } as unknown as DescFile
  const $typeName = 'google.protobuf.FileDescriptorProto'
  const registry = createFileRegistry({ ...head, ...part, $typeName, dependency: ['imported'] }, () => imported)
  return registry.getFile(head.name) as DescFile
}

function describeEnums(
  { file, head }: Source,
  enumType: DescriptorProto['enumType'] | undefined,
  parent: DescMessage | undefined,
): DescEnum[] {
  if (enumType === undefined) return []
  const { enums } = describePart(head, { package: parent?.typeName ?? head.package, enumType })
  for (const each of enums) types.set(`.${each.typeName}`, Object.assign(each, { file, parent }))
  return enums
}

/** The entries of a map are a nested message in a file's proto, but only a part of their field in its descriptor. */
const isMapEntry = ({ options }: Pick<Outline, 'options'>): boolean => options?.mapEntry === true

const emptyLists = {
  field: [],
  extension: [],
  enumType: [],
  extensionRange: [],
  oneofDecl: [],
  reservedRange: [],
  reservedName: [],
}

function protoOf({ line, nestedType = [], ...outline }: Outline, lines: readonly string[]): DescriptorProto {
  const { field = [], ...rest } = JSON.parse(lines[line] ?? '') as { readonly field?: readonly ShortField[] }
  return {
    ...emptyLists,
    ...outline,
    ...rest,
    field: field.map(([name, number, label, type, more]) => ({
      name,
      number,
      label,
      type,
      ...more,
      jsonName: protoCamelCase(name),
    })),
    nestedType: nestedType.map((nested) => protoOf(nested, lines)),
  } as unknown as DescriptorProto
}

class LazyMessage implements DescMessage {
  readonly kind = 'message'
  readonly name: string
  readonly typeName: string
  readonly file: DescFile
  readonly parent: DescMessage | undefined
  readonly deprecated: boolean
  readonly nestedEnums: DescEnum[]
  readonly nestedMessages: DescMessage[] = []
  readonly nestedExtensions = []
  readonly #source: Source
  readonly #outline: Outline
  #described: DescMessage | undefined

  constructor(source: Source, outline: Outline, parent: DescMessage | undefined) {
    this.#source = source
    this.#outline = outline
    this.name = outline.name
    this.typeName = `${parent?.typeName ?? source.head.package}.${outline.name}`
    this.file = source.file
    this.parent = parent
    this.deprecated = outline.options?.deprecated ?? false
    this.nestedEnums = describeEnums(source, outline.enumType, this)
    for (const nested of outline.nestedType ?? []) {
      if (!isMapEntry(nested)) this.nestedMessages.push(new LazyMessage(source, nested, this))
    }
    types.set(`.${this.typeName}`, this)
  }

  get proto() {
    return protoOf(this.#outline, this.#source.lines)
  }

  get fields() {
    return (this.#described ?? this.#describe()).fields
  }

  get field() {
    return (this.#described ?? this.#describe()).field
  }

  get oneofs() {
    return (this.#described ?? this.#describe()).oneofs
  }

  get members() {
    return (this.#described ?? this.#describe()).members
  }

  toString(): string {
    return `message ${this.typeName}`
  }

  #describe(): DescMessage {
    const { proto, parent } = this
    const { head } = this.#source
    const mapEntries = proto.nestedType.filter(isMapEntry)
    const used = [proto, ...mapEntries].flatMap(({ field }) => field.map(({ typeName }) => typeName))
    const messageType = [{ ...proto, nestedType: mapEntries, enumType: [] }]
    const part = describePart(head, { package: parent?.typeName ?? head.package, messageType }, used)
    const described = part.messages[0] as DescMessage
    for (const member of [...described.fields, ...described.oneofs]) Object.assign(member, { parent: this })
    for (const field of described.fields) if (field.message === described) Object.assign(field, { message: this })
    return (this.#described = described)
  }
}
