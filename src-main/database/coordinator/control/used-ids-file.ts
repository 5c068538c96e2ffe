import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { MetaCounter, UsedIds } from '../meta/row-codecs'

/**
 * A copy of the coordinators' counters outside of their folders. A folder that is restored from a backup cannot know which ids
 * were handed out later, and the stores that know may be down. The cluster also works without the file, so its errors
 * are only warnings.
 */
export class UsedIdsFile {
  readonly #disk: Pick<Disk, 'readFile' | 'replaceFile'>
  readonly #path: string
  readonly #onWarning: (error: SandboxError) => void
  #lastWrittenJson: string | undefined
  #hasWarned = false

  /** Uses the file at `path`, a Disk path. */
  constructor(disk: Pick<Disk, 'readFile' | 'replaceFile'>, path: string, onWarning: (error: SandboxError) => void) {
    this.#disk = disk
    this.#path = path
    this.#onWarning = onWarning
  }

  /** Returns the counters, or undefined if the file is missing or unreadable. Never rejects. */
  async read(): Promise<UsedIds | undefined> {
    // Another coordinator may have written it since.
    this.#lastWrittenJson = undefined
    try {
      return decode(new TextDecoder().decode(await this.#disk.readFile(this.#path)))
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'DISK_NOT_FOUND')) this.#warn(thrown)
      return undefined
    }
  }

  /** Saves the counters durably if they have changed. Never rejects. */
  async write(usedIds: UsedIds): Promise<void> {
    const json = encode(usedIds)
    if (json === this.#lastWrittenJson) return
    try {
      await this.#disk.replaceFile(this.#path, new TextEncoder().encode(json))
      this.#lastWrittenJson = json
      this.#hasWarned = false
    } catch (thrown) {
      this.#warn(thrown)
    }
  }

  /** Warns that the file was ahead of the metadata. */
  reportOutdatedMetadata(): void {
    const errorText = text('dataErrors.metadataOutdated', { file: this.#path })
    this.#onWarning(new SandboxError('METADATA_OUTDATED', errorText, { advice: text('advice.afterOlderMetadata') }))
  }

  #warn(thrown: unknown): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    const cause = SandboxError.from(thrown, 'DISK_IO')
    const message = text('dataErrors.usedIdsFailed', { file: this.#path, reason: cause.fullText })
    this.#onWarning(new SandboxError(cause.code, message, { advice: text('advice.recordDirectory'), cause }))
  }
}

function encode({ ids, autoIncrements, timestampBound }: UsedIds): string {
  const byId = (counters: readonly MetaCounter[]) =>
    Object.fromEntries(counters.map(({ id, value }) => [id, String(value)]))
  return `${JSON.stringify({ ids: byId(ids), autoIncrements: byId(autoIncrements), timestampBound })}\n`
}

/** Parses the output of {@link encode}, and throws for any other text. */
function decode(json: string): UsedIds {
  const fields = JSON.parse(json) as Record<keyof UsedIds, object>
  const counters = (byId: object, bits: number) =>
    Object.entries(byId).map(([id, value]) => ({ id: Number(parseInteger(id, 54)), value: parseInteger(value, bits) }))
  return {
    ids: counters(fields.ids, 53),
    autoIncrements: counters(fields.autoIncrements, 64),
    timestampBound: Number(parseInteger(fields.timestampBound, 46)),
  }
}

/** Parses a signed integer of at most `bits` bits. A larger one would make every change of the metadata fail. */
function parseInteger(value: unknown, bits: number): bigint {
  const integer = BigInt(String(value))
  if (BigInt.asIntN(bits, integer) !== integer) throw new RangeError(`${integer} is too large.`)
  return integer
}
