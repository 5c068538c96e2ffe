import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { CodeGeneratorRequestSchema, CodeGeneratorResponseSchema } from '@bufbuild/protobuf/wkt'
import { projectDir, UserError } from './build.mjs'
import { describeProtos } from './describe-protos.mjs'

const PLUGIN = join(projectDir, 'node_modules/@bufbuild/protoc-gen-es/bin/protoc-gen-es')

/**
 * Replaces a folder with the code for all `.proto` files of another.
 *
 * @param {string} protoFolder
 * @param {string} targetFolder
 * @throws Error for invalid files
 */
export function generateCode(protoFolder, targetFolder) {
  const protoFile = describeProtos(protoFolder)
  const request = create(CodeGeneratorRequestSchema, {
    fileToGenerate: protoFile.map(({ name }) => name),
    // JavaScript with declarations, because the enums of the TypeScript target are not erasable syntax.
    parameter: 'target=js+dts,import_extension=none',
    protoFile,
  })
  const answer = execFileSync(process.execPath, [PLUGIN], {
    input: toBinary(CodeGeneratorRequestSchema, request),
    maxBuffer: 64 * 1024 * 1024,
  })
  const { file, error } = fromBinary(CodeGeneratorResponseSchema, answer)
  if (error !== '') throw new UserError(`The protobuf code could not be generated from proto/: ${error}`)
  rmSync(targetFolder, { recursive: true, force: true })
  for (const { name, content } of file) {
    const path = join(targetFolder, name)
    mkdirSync(dirname(path), { recursive: true })
    const proto = protoFile.find((each) => name === each.name.replace(/\.proto$/, '_pb.js'))
    writeFileSync(path, proto === undefined ? content : withLazyDescriptors(content, proto))
  }
}

/**
 * Replaces the call of `fileDesc` by one of database/rpc/lazy-descriptors.ts.
 *
 * @param {string} code
 * @param {import('@bufbuild/protobuf/wkt').FileDescriptorProto} proto
 */
function withLazyDescriptors(code, proto) {
  /** @type {object[]} */
  const rests = []
  /** @returns {object} @param {import('@bufbuild/protobuf/wkt').DescriptorProto} message */
  const outline = ({ name, options, enumType, nestedType, ...rest }) => {
    const line = rests.push(withoutEmptyLists(rest))
    return withoutEmptyLists({ name, line, options, enumType, nestedType: nestedType.map(outline) })
  }
  const head = { ...proto, messageType: proto.messageType.map(outline) }
  const lines = [head, ...rests].map((line) => JSON.stringify(line, plainValue))
  return code
    .replace(' fileDesc,', '')
    .replace(/^import /m, 'import { lazyFileDesc } from "../../lazy-descriptors";\nimport ')
    .replace(/fileDesc\("[^"]*"/, `lazyFileDesc('${lines.join('\\n')}'`)
}

/** Empty lists would add 100 kB to each command. @param {object} message */
const withoutEmptyLists = (message) =>
  Object.fromEntries(Object.entries(message).filter(([, value]) => !Array.isArray(value) || value.length > 0))

/** @param {string} key @param {any} value */
function plainValue(key, value) {
  if (key === '$typeName') return undefined
  if (value?.$typeName !== 'google.protobuf.FieldDescriptorProto') return value
  // With property names, the fields would be twice as long.
  const { name, number, label, type, ...rest } = value
  delete rest.$typeName
  return [name, number, label, type, ...(Object.keys(rest).length > 0 ? [rest] : [])]
}
