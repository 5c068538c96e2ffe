import { fromBinary, toBinary, type DescFile, type DescService } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import type { Server } from '@grpc/grpc-js'
import { ReflectionService } from '@grpc/reflection'
import { HealthImplementation, service as healthService } from 'grpc-health-check'
import { getOrInsert } from '#base/collections'
import { asBuffer } from './byte-view'

/** The nodes of a thread share these, because building one decodes all descriptors of the protocol. */
const reflectionByServices = new Map<string, ReflectionService>()

/**
 * Adds reflection (v1 and v1alpha) and health checks, for tools such as grpcurl. Returns a function that sets the
 * health of all services.
 */
export function addInspectionServices(server: Server, services: readonly DescService[]): (isServing: boolean) => void {
  const serviceNames = services.map((service) => service.typeName)
  getOrInsert(reflectionByServices, serviceNames.join(), () => createReflection(services)).addToServer(server)

  const health = new HealthImplementation()
  health.addToServer(server)
  const setHealth = (isServing: boolean): void => {
    for (const name of ['', ...serviceNames]) health.setStatus(name, isServing ? 'SERVING' : 'NOT_SERVING')
  }
  setHealth(true)
  return setHealth
}

function createReflection(services: readonly DescService[]): ReflectionService {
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
  return (healthService['Check']?.requestType.fileDescriptorProtos ?? []).map((bytes) => {
    const file = fromBinary(FileDescriptorProtoSchema, bytes)
    for (const { options } of file.messageType.flatMap(({ nestedType }) => nestedType))
      if (options) options.mapEntry = false
    return asBuffer(toBinary(FileDescriptorProtoSchema, file))
  })
}

/** Adds the descriptor of a .proto file and those of its imports. */
function collectFileDescriptors(file: DescFile, descriptorsByFile: Map<string, Buffer>): void {
  if (descriptorsByFile.has(file.proto.name)) return
  descriptorsByFile.set(file.proto.name, asBuffer(toBinary(FileDescriptorProtoSchema, file.proto)))
  for (const dependency of file.dependencies) collectFileDescriptors(dependency, descriptorsByFile)
}
