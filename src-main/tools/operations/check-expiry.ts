import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { text } from '#locales/tools/text'

/** Checks that a pair can be written with its expiry. @throws SandboxError INVALID_ARGUMENT */
export function checkExpiry({ clock }: ClusterClient, { key, value, expiresAtMs }: ExpiringPair): void {
  if (expiresAtMs === undefined) return
  if (isTransactionalKey(key)) throw cannotExpireError()
  if (value.length === 0) throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.fatal.emptyWithTtl'))
  if (expiresAtMs <= clock.wallTimeMs()) throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.rowExpired'))
}

/** Creates the error for a transactional row with an expiry. */
export const cannotExpireError = (): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', text('tableErrors.cannotExpire'))
