// Few clusters ever get a call for reflection or health, but loading their libraries and decoding the protocol's
// descriptors would delay every start. So a port only registers their paths, and builds each service at its first call.

import { createRequire } from 'node:module'
import { create, fromBinary, toBinary, type DescFile, type DescService } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import type { MethodDefinition, Server } from '@grpc/grpc-js'
import type * as Reflection from '@grpc/reflection'
import type * as Health from 'grpc-health-check'
import { assert } from '#base/errors/assert'
import { asBuffer } from './byte-view'

// The server decodes requests synchronously, so it cannot wait for `import()`.
const loadPackage = createRequire(import.meta.url)
const loadReflection = () => loadPackage('@grpc/reflection') as typeof Reflection
const loadHealth = () => loadPackage('grpc-health-check') as typeof Health

type MethodKindsByPath = Readonly<Record<string, 'unary' | 'serverStream' | 'bidi'>>

const REFLECTION_METHODS: MethodKindsByPath = {
  '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo': 'bidi',
  '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo': 'bidi',
}
const HEALTH_METHODS: MethodKindsByPath = {
  '/grpc.health.v1.Health/Check': 'unary',
  '/grpc.health.v1.Health/List': 'unary',
  '/grpc.health.v1.Health/Watch': 'serverStream',
}

interface LibraryService {
  addToServer(server: Pick<Server, 'addService'>): void
}

interface LibraryMethod extends MethodDefinition<unknown, unknown> {
  readonly handler: (...args: unknown[]) => void
}

/**
 * Adds reflection (v1 and v1alpha) and health checks, for tools such as grpcurl. Returns a function that sets the
 * health of all services.
 */
export function addInspectionServices(server: Server, services: readonly DescService[]): (isServing: boolean) => void {
  addLazily(server, REFLECTION_METHODS, () => createReflection(services))

  const healthNames = ['', ...services.map((service) => service.typeName)]
  let status: Health.ServingStatus = 'SERVING'
  let health: Health.HealthImplementation | undefined
  addLazily(server, HEALTH_METHODS, () => {
    const { HealthImplementation } = loadHealth()
    health = new HealthImplementation(Object.fromEntries(healthNames.map((name) => [name, status])))
    return health
  })
  return (isServing) => {
    status = isServing ? 'SERVING' : 'NOT_SERVING'
    for (const name of healthNames) health?.setStatus(name, status)
  }
}

/** Registers the methods of a service that is created at the first call to one of them. */
function addLazily(server: Server, kindsByPath: MethodKindsByPath, createService: () => LibraryService): void {
  let methods: readonly LibraryMethod[] | undefined
  for (const [path, kind] of Object.entries(kindsByPath)) {
    const getMethod = (): LibraryMethod => {
      methods ??= methodsOf(createService())
      const method = methods.find((candidate) => candidate.path === path)
      assert(method !== undefined, 'the library implements each registered path')
      return method
    }
    // The server calls the decoder itself, so a malformed message only fails its call.
    server.register(
      path,
      (...args: unknown[]) => getMethod().handler(...args),
      (response) => getMethod().responseSerialize(response),
      (bytes) => getMethod().requestDeserialize(bytes),
      kind,
    )
  }
}

/** Returns the methods that a service would add to a server. */
function methodsOf(service: LibraryService): readonly LibraryMethod[] {
  const methods: LibraryMethod[] = []
  service.addToServer({
    addService(definitions, handlers) {
      for (const [name, definition] of Object.entries(definitions)) {
        const handler = handlers[name] ?? handlers[definition.originalName ?? name]
        methods.push({ ...definition, handler: handler as LibraryMethod['handler'] })
      }
    },
  })
  return methods
}

function createReflection(services: readonly DescService[]): LibraryService {
  const { ReflectionService } = loadReflection()
  const descriptorsByFile = new Map<string, Buffer>()
  for (const service of services) collectFileDescriptors(service.file, descriptorsByFile)
  // ReflectionService expects a whole package definition, but reads only its file descriptors.
  const descriptors = {
    format: 'descriptors',
    type: {},
    fileDescriptorProtos: [...descriptorsByFile.values(), ...healthDescriptors()],
  }
  const serviceNames = [...services.map(({ typeName }) => typeName), 'grpc.health.v1.Health']
  return new ReflectionService({ descriptors } as never, { services: serviceNames })
}

/**
 * Returns the descriptors of the health service. Its loader names the entry type of a map without the suffix "Entry",
 * which grpcurl refuses. So the map is described as a list of entries, which is the same on the wire.
 */
function healthDescriptors(): Buffer[] {
  return (loadHealth().service['Check']?.requestType.fileDescriptorProtos ?? []).map((bytes) => {
    const file = fromBinary(FileDescriptorProtoSchema, bytes)
    for (const { options } of file.messageType.flatMap(({ nestedType }) => nestedType))
      if (options) options.mapEntry = false
    return asBuffer(toBinary(FileDescriptorProtoSchema, file))
  })
}

/** Adds the descriptor of a .proto file and those of its imports. */
function collectFileDescriptors(file: DescFile, descriptorsByFile: Map<string, Buffer>): void {
  if (descriptorsByFile.has(file.proto.name)) return
  const proto = create(FileDescriptorProtoSchema, file.proto)
  descriptorsByFile.set(proto.name, asBuffer(toBinary(FileDescriptorProtoSchema, proto)))
  for (const dependency of file.dependencies) collectFileDescriptors(dependency, descriptorsByFile)
}
