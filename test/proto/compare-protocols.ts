import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import {
  createFileRegistry,
  fromBinary,
  ScalarType,
  type DescEnum,
  type DescField,
  type DescMessage,
  type DescService,
  type FileRegistry,
} from '@bufbuild/protobuf'
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { projectDirectory } from '#test/support/capabilities'
import { leftOut } from './left-out'

const PREFIX = 'dingodb.pb.'
const BUF = join(projectDirectory, 'node_modules/@bufbuild/buf/bin/buf')

/**
 * Compiles the .proto files in a folder.
 * @throws Error with buf's output if they do not compile
 */
export function compileProtocol(folder: string): FileRegistry {
  const args = [BUF, 'build', '--exclude-source-info', '--as-file-descriptor-set', '--output', '-']
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, maxBuffer: Infinity })
  if (status !== 0) throw new Error(`buf cannot compile ${folder}: ${String(stderr)}`)
  return createFileRegistry(fromBinary(FileDescriptorSetSchema, stdout))
}

/**
 * Compares each of our messages, enums and services in the packages `dingodb.pb` with the published one.
 * Types that we lack altogether are no difference. Neither are our fields named `sandbox`, and the members in {@link leftOut}.
 * @returns one line for each difference
 */
export function compareProtocols(ours: FileRegistry, published: FileRegistry): string[] {
  return [...ours].flatMap((type) => {
    if (type.kind === 'extension' || !type.typeName.startsWith(PREFIX)) return []
    const other = published.get(type.typeName)
    if (other?.kind !== type.kind) return [`${type.typeName}: not published`]
    const ourMembers = membersOf(type)
    const publishedMembers = membersOf(other)
    return [...new Set([...publishedMembers.keys(), ...ourMembers.keys()])].flatMap((name) => {
      const our = ourMembers.get(name)
      const their = publishedMembers.get(name)
      if (our === their) return []
      if (our === undefined) return isLeftOut(other, name) ? [] : [`${type.typeName}: we lack "${their}"`]
      if (their === undefined) return name === 'sandbox' ? [] : [`${type.typeName}: "${our}" is not published`]
      return [`${type.typeName}: we have "${our}", but "${their}" is published`]
    })
  })
}

function isLeftOut(type: DescMessage | DescEnum | DescService, name: string): boolean {
  const field = type.kind === 'message' ? type.fields.find((each) => each.name === name) : undefined
  return leftOut[type.typeName.slice(PREFIX.length)]?.includes(field?.number ?? name) === true
}

/** Returns the declarations of the fields, values or methods, by name. */
function membersOf(type: DescMessage | DescEnum | DescService): ReadonlyMap<string, string> {
  switch (type.kind) {
    case 'message':
      return new Map(type.fields.map((field) => [field.name, declarationOf(field)]))
    case 'enum':
      return new Map(type.values.map(({ name, number }) => [name, `${name} = ${number}`]))
    case 'service':
      return new Map(
        type.methods.map(({ name, methodKind, input, output }) => [
          name,
          `${methodKind} rpc ${name}(${input.typeName}) returns (${output.typeName})`,
        ]),
      )
  }
}

function declarationOf(field: DescField): string {
  const scalar = (type: ScalarType): string => ScalarType[type].toLowerCase()
  const value = field.scalar === undefined ? (field.message ?? field.enum).typeName : scalar(field.scalar)
  const type = field.fieldKind === 'map' ? `map<${scalar(field.mapKey)}, ${value}>` : value
  const label = field.fieldKind === 'list' ? 'repeated ' : field.proto.proto3Optional ? 'optional ' : ''
  return `${label}${type} ${field.name} = ${field.number}${field.oneof === undefined ? '' : ` in oneof ${field.oneof.name}`}`
}
