import { randomBytes } from 'node:crypto'
import type { Env } from '../env'
import { SeededRandom } from '../seeded-random'
import { RealClock } from '../time/real-clock'
import { AccountSecrets } from './account-secrets'
import { fileOrigins } from './file-origins'
import { memoryUsage } from './memory-usage'
import { openFiles } from './open-file-limit'
import { RealDisk } from './real-disk'
import { RealNetwork } from './real-network'
import { realRemoteAccess } from './real-remote-access'

/** Creates the {@link Env} of the real machine. This account's nodes publish their secrets in `secretsDirectory`. */
export function realEnv(options: { readonly secretsDirectory?: string } = {}): Env {
  return {
    clock: new RealClock(),
    random: new SeededRandom(randomBytes(16)),
    disk: new RealDisk(),
    network: new RealNetwork(),
    secrets: options.secretsDirectory === undefined ? undefined : new AccountSecrets(options.secretsDirectory),
    remoteAccess: realRemoteAccess,
    memory: memoryUsage,
    openFiles,
    fileOrigins,
  }
}
