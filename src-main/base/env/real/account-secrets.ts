import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import * as fs from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { dirname } from 'node:path'
import { isLoopback, parseHostPort } from '#base/strings/host-port'
import { joinPath } from '../disk-path'
import { formatSecret, parseSecrets, type NodeSecret, type NodeSecrets } from '../node-secrets'
import { diskIoError, systemErrorName } from './disk-io-error'
import { makeDirectories } from './make-directories'
import { retryWhileBusy } from './retry-while-busy'

/**
 * Stores the nodes' secrets as one file per address, in a directory that only this account can access. On Windows, that
 * directory must be in the user's profile.
 */
export class AccountSecrets implements NodeSecrets {
  readonly #directory: string

  /** Takes the directory of the secrets, which is created when the first one is published. */
  constructor(directory: string) {
    this.#directory = directory
  }

  create(): NodeSecret {
    return new PublishedSecret(this.#directory)
  }

  async find(address: string): Promise<string | undefined> {
    const path = fileOf(this.#directory, address)
    try {
      const secret = parseSecrets(await fs.readFile(path, 'utf8'))?.get(address)
      // Return the secret only for a local address: after a change of network, the address can belong to another machine.
      return (await isOnThisMachine(address)) ? secret : undefined
    } catch (error) {
      if (systemErrorName(error) === 'ENOENT') return undefined
      throw diskIoError('read', path, error)
    }
  }
}

class PublishedSecret implements NodeSecret {
  readonly #directory: string
  readonly #secret = randomBytes(32).toString('base64url')
  readonly #contentsByFile = new Map<string, string>()

  constructor(directory: string) {
    this.#directory = directory
  }

  matches(candidate: unknown): boolean {
    return typeof candidate === 'string' && timingSafeEqual(hash(candidate), hash(this.#secret))
  }

  async publish(address: string, file: string, isShared = true): Promise<void> {
    const text = formatSecret(address, this.#secret)
    // The second file comes first, because `file` may be in the same directory.
    const sharing = isShared ? this.#share(address, text) : Promise.resolve()
    await sharing.finally(() => this.#write(file, text))
  }

  async #share(address: string, text: string): Promise<void> {
    try {
      await makeDirectories(dirname(this.#directory))
      await fs.mkdir(this.#directory, { mode: 0o700 }).catch(ignoreErrorCode('EEXIST'))
      await fs.chmod(this.#directory, 0o700)
    } catch (error) {
      throw diskIoError('make-directory', this.#directory, error)
    }
    await this.#write(fileOf(this.#directory, address), text)
  }

  async withdraw(): Promise<void> {
    for (const [file, text] of this.#contentsByFile) {
      // The next node at the same address may have replaced the file.
      const isOwnFile = await fs.readFile(file, 'utf8').then((content) => content === text, ignoreErrorCode('ENOENT'))
      if (isOwnFile === true) await fs.rm(file, { force: true })
    }
    this.#contentsByFile.clear()
  }

  /** Writes a file that only its owner can read. A link at its path is replaced, not followed. */
  async #write(file: string, text: string): Promise<void> {
    const tempPath = `${file}.new`
    try {
      await fs.rm(tempPath, { force: true })
      await fs.writeFile(tempPath, text, { flag: 'wx', mode: 0o600 })
      await retryWhileBusy(() => fs.rename(tempPath, file))
    } catch (error) {
      throw diskIoError('write', file, error)
    }
    this.#contentsByFile.set(file, text)
  }
}

async function isOnThisMachine(address: string): Promise<boolean> {
  const { host } = parseHostPort(address)
  if (isLoopback(host)) return true
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map((each) => each.address))
  const found = await lookup(host, { all: true }).catch(() => [])
  return found.length > 0 && found.every((each) => isLoopback(each.address) || own.includes(each.address))
}

/** Returns the file for an address, which is encoded because some systems forbid colons and brackets in names. */
const fileOf = (directory: string, address: string): string => joinPath(directory, encodeURIComponent(address))

/** Hashes a secret for comparison, because `timingSafeEqual` needs inputs of equal length. */
const hash = (text: string): Buffer => createHash('sha256').update(text).digest()

const ignoreErrorCode = (name: string) => (error: unknown) => {
  if (systemErrorName(error) !== name) throw error
}
