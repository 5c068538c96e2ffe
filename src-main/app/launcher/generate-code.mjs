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
    writeFileSync(path, content)
  }
}
