import { usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { ownNodeNames } from '#database/model/node-names'
import { parseNodeName, shortNodeName } from '#database/model/node-number'
import { text } from '#locales/app/text'
import { defineCommand, printResult } from '../command'
import { withClient } from '../connection'
import { writingOptions } from '../options'
import { refuseUnusedSettings, resolveStoreEngine } from './engine-option'

const localOnlyNote = (program: string): string =>
  `Only for a cluster that this program runs on this machine, in the window or with "${program} cluster".`

const addCommand = defineCommand({
  details: (program) => `${localOnlyNote(program)} New regions can use the store at once. If the
schedulers are on, existing replicas move there, one after the other.
ENGINE is rocksdb, level, memory, the path of your module, or "exec:COMMAND". Your own raw engine runs in a child process, with
your permissions, in the working directory of the cluster. If it does not open, no store is added.`,
  options: {
    engine: {
      placeholder: 'ENGINE',
      help: 'the raw engine that stores the bytes of this store, whose rows are then compared with the other replicas (default: the raw engine of the cluster)',
    },
    set: { placeholder: 'NAME=VALUE', repeatable: true, help: 'a setting for your own raw engine' },
    ...writingOptions,
  },
  async run(options, context) {
    options.expectPositionals()
    const engineText = options.engine
    const engine = engineText === undefined ? undefined : await resolveStoreEngine(engineText, options.set)
    refuseUnusedSettings(options, [engine])
    return withClient(context, options, 'writes', async ({ stores }) => {
      context.output.progress('Starting the store')
      const newStore = await stores.add({ engineJson: engine && JSON.stringify(engine), signal: context.signal })
      const storeName = shortNodeName(newStore.name)
      const summary = `Added ${storeName} at ${newStore.serverAddress}`
      return printResult(context, options, newStore, () =>
        engineText === undefined
          ? `${summary}.`
          : `${summary}, on ${engineText}.
It has no replicas yet. New tables use it, and the schedulers move replicas there if other stores have at least two more.
To give it one now, choose a region from "region list": ${context.program} region move REGION --to ${storeName}`,
      )
    })
  },
})

const removeCommand = defineCommand({
  details: (program) => `STORE is a name or an id, such as S4, store-4 or 20004. ${localOnlyNote(program)}
A store with replicas is not removed: use "drain" first. With --force, its replicas are lost.
Regions with a majority of their replicas on other stores keep working.`,
  options: { force: { help: 'remove it even if regions have replicas there' }, ...writingOptions },
  async run(options, context) {
    const [storeName = ''] = options.expectPositionals('STORE')
    const storeId = parseStore(storeName)
    return withClient(context, options, 'writes', async ({ stores }) => {
      context.output.progress('Removing the store')
      const removal = stores.remove(storeId, { force: options.force, signal: context.signal })
      await removal.catch(explainUnknownStore(storeId))
      return printResult(context, options, { storeId, removed: true }, () => `Removed ${ownNodeNames.phrase(storeId)}.`)
    })
  },
})

/** The commands `store add` and `store remove`. */
export const storeCommands = { add: addCommand, remove: removeCommand }

/** Returns a `catch` handler that adds how to list the stores if the error says that there is no such store. */
export const explainUnknownStore =
  (storeId: number) =>
  (thrown: unknown): never => {
    if (!SandboxError.is(thrown, 'NODE_NOT_FOUND')) throw thrown
    throw new SandboxError(
      'NODE_NOT_FOUND',
      [text('regionErrors.noStore', { store: text.node(storeId) }), 'See "status" for its stores.'],
      {
        details: thrown.details,
        cause: thrown,
      },
    )
  }

/**
 * Parses `S4`, `store-4` or `20004` into a store id.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseStore(given: string): number {
  const storeId = /^c/i.test(given) ? undefined : parseNodeName(given)
  if (storeId !== undefined) return storeId
  throw usageError(`"${given}" is not a store.`, 'Write its name or id, such as S4 or 20004; see "status".')
}
