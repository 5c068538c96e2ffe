import { clone, create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { toErrorMessage } from '../../rpc/dingo-error'
import type { RegionCmd } from '../../rpc/generated/dingodb/coordinator_pb'
import { RegionCmdSchema, RegionCmdStatus } from '../../rpc/generated/dingodb/coordinator_pb'
import { ErrorSchema } from '../../rpc/generated/dingodb/error_pb'
import type { MetaStorage } from '../meta/meta-storage'
import { BoundedHistory, decodeRecord, storeMetaKey } from '../meta/meta-storage'
import type { RegionCommand } from './region-command'
import { readRegionCommand } from './region-command'

/** Persists all unfinished region commands and the latest finished ones, as `CONTROL_CMD_<id>`. */
export class CommandJournal {
  readonly #storage: MetaStorage
  readonly #history = new BoundedHistory<number>()
  readonly #finished = new Map<number, RegionCmd>()

  constructor(storage: MetaStorage) {
    this.#storage = storage
  }

  /**
   * Reads the journal from disk. Call it before the other methods.
   *
   * @returns the unfinished commands by id
   * @throws SandboxError STORE_RECORD_DAMAGED, naming the key; ENGINE_*
   */
  async load(): Promise<readonly RegionCommand[]> {
    const raws = await this.#storage.readAll('command')
    const commands = raws.map((raw) =>
      decodeRecord(raw, (bytes) => readRegionCommand(fromBinary(RegionCmdSchema, bytes))),
    )
    commands.sort((left, right) => left.id - right.id)
    for (const { id, regionId, message } of commands) {
      if (message.status !== RegionCmdStatus.STATUS_NONE) this.#keep(id, message, this.#history.add(regionId, id))
    }
    return commands.filter(({ message }) => message.status === RegionCmdStatus.STATUS_NONE)
  }

  /** By id, oldest first. */
  get finished(): ReadonlyMap<number, RegionCmd> {
    return this.#finished
  }

  /**
   * Records commands that were accepted. They are durable when it resolves.
   *
   * @throws SandboxError ENGINE_*
   */
  async begin(commands: readonly RegionCommand[]): Promise<void> {
    await this.#storage.write(
      commands.map(({ id, message }) => ({
        key: storeMetaKey('command', id),
        value: toBinary(RegionCmdSchema, message),
      })),
    )
    await this.#storage.makeDurable()
    for (const { id } of commands) this.#finished.delete(id)
  }

  /**
   * Also drops the oldest finished commands.
   *
   * @param failure undefined for STATUS_DONE
   * @throws SandboxError ENGINE_*
   */
  async finish(command: RegionCommand, failure: unknown): Promise<RegionCmd> {
    const { id, regionId } = command
    const message = clone(RegionCmdSchema, command.message)
    message.status = failure === undefined ? RegionCmdStatus.STATUS_DONE : RegionCmdStatus.STATUS_FAIL
    if (failure !== undefined) message.error = create(ErrorSchema, toErrorMessage(failure))
    const dropped = this.#history.add(regionId, id)
    await this.#storage.write([
      { key: storeMetaKey('command', id), value: toBinary(RegionCmdSchema, message) },
      ...dropped.map((old) => ({ key: storeMetaKey('command', old) })),
    ])
    this.#keep(id, message, dropped)
    return message
  }

  #keep(id: number, message: RegionCmd, dropped: readonly number[]): void {
    this.#finished.set(id, message)
    for (const old of dropped) this.#finished.delete(old)
  }
}
