import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { create, createFileRegistry, fromBinary, toJson, type AnyDesc, type DescFile } from '@bufbuild/protobuf'
import { tsEnum } from '@bufbuild/protobuf/codegenv2'
import { nestedTypes } from '@bufbuild/protobuf/reflect'
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { describe, expect, it } from 'vitest'
import { lazyMessage } from '#database/rpc/lazy-descriptors'
import { RangeSchema, RegionDefinitionSchema, TimeInfo_ElapsedTimeSchema } from '#proto/dingodb/common_pb'
import { Errno, ErrnoSchema } from '#proto/dingodb/error_pb'
import { KvGetRequestSchema, StoreService } from '#proto/dingodb/store_pb'
import { projectDirectory } from '#test/support/capabilities'

const GENERATED = join(projectDirectory, 'src-main', 'database', 'rpc', 'generated')
// test/formats/proto.test.ts keeps this image of buf equal to proto/.
const image = gunzipSync(readFileSync(join(projectDirectory, 'test', 'formats', 'proto.binpb.gz')))
const libraryRegistry = createFileRegistry(fromBinary(FileDescriptorSetSchema, image))

async function generatedFiles(): Promise<DescFile[]> {
  const names = readdirSync(GENERATED, { encoding: 'utf8', recursive: true }).filter((name) => name.endsWith('_pb.js'))
  const modules = await Promise.all(names.map((name) => import(pathToFileURL(join(GENERATED, name)).href)))
  return modules.flatMap((exports) => Object.values<AnyDesc>(exports as never).filter((desc) => desc.kind === 'file'))
}

const REFERENCES = new Set(['parent', 'message', 'enum', 'input', 'output', 'oneof'])
const SKIPPED = new Set(['proto', 'file', 'field', 'method', 'value'])

/** Returns the properties that `model` has, with their values in `desc`, and with other descriptors by name. */
function summary(desc: unknown, model: unknown): unknown {
  if (typeof model !== 'object' || model === null) return typeof model === 'function' ? typeof desc : desc
  const properties = desc as Readonly<Record<string, unknown>>
  if (Array.isArray(model)) return (desc as unknown[]).map((item, index) => summary(item, model[index]))
  return Object.entries(model)
    .filter(([key]) => !SKIPPED.has(key))
    .map(([key, value]) => [key, REFERENCES.has(key) ? String(properties[key]) : summary(properties[key], value)])
}

describe('the generated descriptors', () => {
  it('equal the descriptors that the library builds from whole files', async () => {
    const files = await generatedFiles()
    expect(files).toHaveLength([...libraryRegistry.files].length)
    for (const file of files) {
      const expected = libraryRegistry.getFile(file.proto.name) as DescFile
      const expectedTypes = [...nestedTypes(expected)]
      expect(summary([...nestedTypes(file)], expectedTypes)).toEqual(summary(expectedTypes, expectedTypes))
      const json = ({ proto }: DescFile) => toJson(FileDescriptorProtoSchema, create(FileDescriptorProtoSchema, proto))
      expect(json(file)).toEqual(json(expected))
    }
  })

  it('refer to the exported descriptors', () => {
    expect(RegionDefinitionSchema.field.range.message).toBe(RangeSchema)
    expect(StoreService.method.kvGet.input).toBe(KvGetRequestSchema)
    expect(StoreService.method.kvGet.parent).toBe(StoreService)
  })

  it('include nested types and the values of enums', () => {
    expect(create(TimeInfo_ElapsedTimeSchema, { name: 'get' })).toMatchObject({ name: 'get', timeUs: 0n })
    expect(Errno).toEqual(tsEnum(ErrnoSchema))
  })

  it('do not build a message together with another one that refers to it', () => {
    const inner = lazyMessage('test.Inner', 'not JSON', () => [])
    const outer = lazyMessage('test.Outer', '{"field":[["inner",1,11,0]]}', () => [inner])
    expect(outer.fields[0]?.message?.typeName).toBe('test.Inner')
    expect(() => inner.fields).toThrow(SyntaxError)
  })
})
