import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { DescFile, DescMessage } from '@bufbuild/protobuf'
import { create, createFileRegistry } from '@bufbuild/protobuf'
import { nestedTypes } from '@bufbuild/protobuf/reflect'
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { expect, it } from 'vitest'

const folder = join(import.meta.dirname, '../../../src-main/database/rpc/generated')
const isFile = (value: unknown): value is DescFile => (value as Partial<DescFile>).kind === 'file'

/** Everything that encoders read, with names in place of other descriptors. */
const shapeOf = ({ fields, field, oneofs, members }: DescMessage) => ({
  fields: fields.map((each) =>
    Object.entries(each).flatMap(([name, value]: [string, unknown]) =>
      name === 'proto' || typeof value === 'function' ? [] : `${name}: ${String(value)}`,
    ),
  ),
  names: Object.keys(field),
  oneofs: oneofs.map((oneof) => [oneof.localName, ...oneof.fields.map(String)]),
  members: members.map(String),
})

it('describes every message as the library does when it describes all files at once', async () => {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('_pb.js'))
  const modules = await Promise.all(paths.map((path) => import(join(folder, path)) as Promise<object>))
  const withImports = (file: DescFile): DescFile[] => [...file.dependencies.flatMap(withImports), file]
  const files = [...new Set(modules.flatMap((module) => Object.values(module).filter(isFile).flatMap(withImports)))]
  const file = files.map(({ proto }) => create(FileDescriptorProtoSchema, proto))
  const eager = createFileRegistry(create(FileDescriptorSetSchema, { file }))

  const messages = files.flatMap((each) => [...nestedTypes(each)]).filter((type) => type.kind === 'message')
  expect(messages.length).toBeGreaterThan(700)
  for (const message of messages) {
    expect(shapeOf(message), message.typeName).toEqual(shapeOf(eager.getMessage(message.typeName)!))
    for (const field of message.fields) {
      expect(field.parent === message && (field.message === undefined || messages.includes(field.message))).toBe(true)
    }
  }
})
