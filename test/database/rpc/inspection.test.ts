import { once } from 'node:events'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { Client, credentials } from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { ReflectionService } from '@grpc/reflection'
import { service as healthService } from 'grpc-health-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { realEnv } from '#base/env/real'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { echoRegistry } from './support/echo-service'

interface StreamingDefinition {
  readonly path: string
  requestSerialize(value: object): Buffer
  responseDeserialize(bytes: Buffer): Record<string, never>
}

test.each(['v1', 'v1alpha'])(
  'lists services and returns their files with imports through reflection (%s)',
  async (version) => {
    const build = vi.spyOn(ReflectionService.prototype, 'addToServer')
    const server = await GrpcServer.start({ registry: echoRegistry(), env: realEnv(), port: 0 })
    const client = new Client(server.address, credentials.createInsecure())
    try {
      const packageRoot = dirname(createRequire(import.meta.url).resolve('@grpc/reflection/package.json'))
      const definition = loadSync(
        join(packageRoot, 'build', 'proto', 'grpc', 'reflection', version, 'reflection.proto'),
      )
      const service = definition[`grpc.reflection.${version}.ServerReflection`] as unknown as Record<
        string,
        StreamingDefinition
      >
      const method = service['ServerReflectionInfo']!
      const ask = (request: object) =>
        new Promise<Record<string, never>>((resolve, reject) => {
          const stream = client.makeBidiStreamRequest(method.path, method.requestSerialize, method.responseDeserialize)
          stream.once('data', resolve).once('error', reject)
          stream.write(request)
          stream.end()
        })
      expect(build, 'reflection must not delay the start').not.toHaveBeenCalled()
      const list = await ask({ listServices: '*' })
      expect(JSON.stringify(list)).toContain('dingodb.pb.store.StoreService')
      const file = await ask({ fileContainingSymbol: 'dingodb.pb.store.StoreService' })
      const { fileDescriptorProto } = file['fileDescriptorResponse'] as unknown as { fileDescriptorProto: Buffer[] }
      expect(fileDescriptorProto.length).toBeGreaterThan(2)
      expect(JSON.stringify(list)).toContain('grpc.health.v1.Health')
      expect(await ask({ fileContainingSymbol: 'grpc.health.v1.Health' })).toHaveProperty('fileDescriptorResponse')
      expect(build).toHaveBeenCalledOnce()
    } finally {
      build.mockRestore()
      client.close()
      await server.closeNow()
    }
  },
)

test.each(Object.entries(healthService))('reports its health through %s', async (name, method) => {
  const server = await GrpcServer.start({ registry: echoRegistry(), env: realEnv(), port: 0 })
  const client = new Client(server.address, credentials.createInsecure())
  onTestFinished(async () => {
    client.close()
    await server.closeNow()
  })
  const responses = client.makeServerStreamRequest(method.path, method.requestSerialize, method.responseDeserialize, {})
  // A watch fails when the server closes.
  responses.on('error', () => undefined)
  expect(JSON.stringify(await once(responses, 'data'))).toContain('"SERVING"')
  if (name !== 'Watch') return
  void server.close()
  expect(await once(responses, 'data')).toEqual([{ status: 'NOT_SERVING' }])
})
