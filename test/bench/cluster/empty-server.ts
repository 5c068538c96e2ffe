import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { realEnv } from '#base/env/real'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { StoreService } from '#proto/dingodb/store_pb'
import type { RegionTarget } from './dingo'

/** Starts a process whose gets and puts do nothing. No server on grpc-js can be faster. */
export async function startEmptyServer(): Promise<{ region: RegionTarget; pid: number; stop(): void }> {
  const script = `const { main } = await import(${JSON.stringify(import.meta.url)}); await main(['empty-server'])`
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: ['ignore', 'pipe', 'inherit'] })
  const [address] = (await once(createInterface({ input: child.stdout }), 'line')) as [string]
  return {
    region: { address, regionId: 1n, epoch: { confVersion: 1n, version: 1n }, prefix: Buffer.from('w') },
    pid: child.pid ?? 0,
    stop: () => void child.kill('SIGKILL'),
  }
}

/** Runs in the server's process, until that is killed. */
export async function serveEmptyHandler(): Promise<never> {
  const registry = new ServiceRegistry().add(StoreService, { kvPut: () => ({}), kvGet: () => ({}) })
  const server = await GrpcServer.start({ registry, port: 0, env: realEnv() })
  console.log(server.address)
  return new Promise(() => undefined)
}
