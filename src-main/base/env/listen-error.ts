import { text } from '#locales/base/text'
import { SandboxError } from '../errors/sandbox-error'
import { formatHostPort } from '../strings/host-port'

/**
 * Explains why a server cannot listen.
 *
 * @param cause an error of the system, with a code such as EADDRINUSE
 * @returns INVALID_ARGUMENT, DISK_OPEN_FILE_LIMIT or NETWORK_ADDRESS_IN_USE
 */
export function listenError(
  endpoint: { readonly host: string; readonly port: number },
  cause: Error,
  { canChoosePort = true } = {},
): SandboxError {
  const address = formatHostPort(endpoint)
  const { host, port } = endpoint
  const details = { address, port }
  const errorCode = 'code' in cause ? String(cause.code) : ''
  switch (errorCode) {
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return new SandboxError('INVALID_ARGUMENT', text('diskErrors.noOwnAddress', { host }), {
        advice: text('diskErrors.otherAddress'),
        details,
        cause,
      })
    case 'EACCES':
      // On Windows, EACCES for a higher port means that the system has reserved it.
      if (port >= 1_024) break
      return new SandboxError('INVALID_ARGUMENT', text('diskErrors.notAllowed', { address }), {
        advice: text('diskErrors.higherPort'),
        details,
        cause,
      })
    case 'EMFILE':
    case 'ENFILE':
    case 'ENOBUFS':
    case 'ENOMEM': {
      return new SandboxError('DISK_OPEN_FILE_LIMIT', text('diskErrors.nothingLeft', { address, code: errorCode }), {
        advice: text('advice.closePrograms'),
        details,
        cause,
      })
    }
  }
  return new SandboxError('NETWORK_ADDRESS_IN_USE', text('diskErrors.addressTaken', { address }), {
    advice: text(canChoosePort ? 'diskErrors.otherPort' : 'diskErrors.freePort'),
    details,
    cause,
  })
}
