import { existsSync } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { FileRegistry } from '@bufbuild/protobuf'
import { expect, it, onTestFinished } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { skipWithout } from '#test/support/skip'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { compareProtocols, compileProtocol } from './compare-protocols'

const checkout = process.env['DINGO_PROTO_DIR'] ?? join('..', 'shared', 'conformance', 'dingo-store-proto')

it('has the error numbers, fields and methods that DingoDB publishes', (context) => {
  if (!existsSync(checkout)) skipWithout(context, checkout, 'DINGO_PROTO_DIR')
  const ours = compileProtocol(join(projectDirectory, 'proto'))
  const differences = compareProtocols(ours, compileProtocol(join(checkout, 'proto')))
  if (differences.length > 0)
    expect.fail(['proto/dingodb differs from the published protocol:', ...differences].join('\n'))
})

async function compile(declarations: string): Promise<FileRegistry> {
  const folder = await temporaryDiskDirectory('dingo-proto-')
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  await writeFile(join(folder, 'common.proto'), `syntax = "proto3"; package dingodb.pb.common; ${declarations}`)
  return compileProtocol(folder)
}

it('lists what is new, changed or gone, but not our additions and what we leave out', async () => {
  const ours = await compile(`
    enum Errno { OK = 0; }
    message Row { int32 id = 1; bytes key = 2; bool old = 3; string sandbox = 1000; }
    message Document {}
    message Gone {}
    service Rows { rpc Get(Row) returns (Row); }`)
  const published = await compile(`
    enum Errno { OK = 0; ENEW = 7; }
    message Row { int64 id = 1; repeated bytes key = 2; oneof body { Row next = 4; } }
    message Document { bytes left_out = 1; map<string, Row> added = 3; }
    message Unused {}
    service Rows { rpc Get(Row) returns (stream Row); rpc Put(Row) returns (Unused); }`)
  expect(compareProtocols(ours, published).map((line) => line.replaceAll('dingodb.pb.common.', ''))).toEqual([
    'Errno: we lack "ENEW = 7"',
    'Row: we have "int32 id = 1", but "int64 id = 1" is published',
    'Row: we have "bytes key = 2", but "repeated bytes key = 2" is published',
    'Row: we lack "Row next = 4 in oneof body"',
    'Row: "bool old = 3" is not published',
    'Document: we lack "map<string, Row> added = 3"',
    'Gone: not published',
    'Rows: we have "unary rpc Get(Row) returns (Row)", but "server_streaming rpc Get(Row) returns (Row)" is published',
    'Rows: we lack "unary rpc Put(Row) returns (Unused)"',
  ])
})
