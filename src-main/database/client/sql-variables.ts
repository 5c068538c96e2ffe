import { keyAfter } from '#base/bytes/bytes'
import { VersionService } from '#proto/dingodb/version_pb'
import { isUnknownMethod } from '../rpc/errors/dingo-error'
import type { OperationOptions } from './calls/deadline'
import type { ClientCore } from './client-core'

/** Reads the global variables that DingoDB's SQL layer keeps in the coordinators. Methods throw the errors of the coordinators. */
export class SqlVariables {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /**
   * Returns the time zone in which the SQL layer stores TIMESTAMP, such as `Asia/Shanghai` or `GMT+08:00`. It is
   * undefined without an SQL layer, and for abbreviations: CST is a zone in both China and America.
   */
  async timeZone(options: OperationOptions = {}): Promise<string | undefined> {
    const name = await this.#read('system_time_zone', options)
    return /^(?:UTC|GMT)|\//.test(name) ? name : undefined
  }

  /** Returns how long the SQL layer keeps old versions (`txn_history_duration`), or undefined without an SQL layer. */
  async historyMs(options: OperationOptions = {}): Promise<number | undefined> {
    const seconds = await this.#read('txn_history_duration', options)
    return /^\d+$/.test(seconds) ? Number(seconds) * 1_000 : undefined
  }

  /** Reads a global variable of the SQL layer. Returns an empty string if it is not set. */
  async #read(name: string, options: OperationOptions): Promise<string> {
    const key = new TextEncoder().encode(`tenant:0:global_variables|0|${name}`)
    const request = { key, rangeEnd: keyAfter(key), limit: 1n }
    try {
      const deadline = this.#core.deadline(options)
      const { kvs } = await this.#core.callCoordinator(VersionService.method.kvRange, request, deadline)
      return new TextDecoder().decode(kvs[0]?.kv?.value)
    } catch (thrown) {
      // Our own coordinators have no SQL layer.
      if (isUnknownMethod(thrown)) return ''
      throw thrown
    }
  }
}
