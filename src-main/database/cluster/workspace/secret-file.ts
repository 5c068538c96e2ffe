import { parseSecrets, type NodeSecrets } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'

/**
 * Looks up the secrets of remote nodes in a file that concatenates their secret files. It reads the file on each call,
 * because nodes create new secrets when they start. `find` throws INVALID_ARGUMENT if the file contains anything else.
 */
export function secretFile(
  read: (path: string, kind: 'secrets') => Promise<Uint8Array>,
  path: string,
): Pick<NodeSecrets, 'find'> {
  return {
    async find(address) {
      const secrets = parseSecrets(new TextDecoder().decode(await read(path, 'secrets')))
      if (secrets !== undefined) return secrets.get(address)
      throw new SandboxError('INVALID_ARGUMENT', text('clusterErrors.noSecrets', { path }), { details: { path } })
    },
  }
}
