import { fileURLToPath } from 'node:url'
import * as z from 'zod/mini'
import { omitUndefined } from '#base/collections'
import { TOPOLOGY_LIMITS } from '#database/cluster/cluster-topology'
import { integer, nonEmptyString, stringRecord } from '#database/cluster/validation'
import { readOptions, timeoutSchema } from '#tools/library-api/read-options'

/** A path, or a URL as an object or a string. */
const pathSchema = z.pipe(
  z.union([z.instanceof(URL), nonEmptyString]),
  z.transform((path) => (String(path).startsWith('file:') ? fileURLToPath(String(path)) : String(path))),
)
const rawEngineSchema = z.pipe(
  z.union([z.object({ engine: pathSchema, settings: z.optional(stringRecord) }), pathSchema]),
  z.transform((given) =>
    typeof given === 'string' ? { name: given, settings: {} } : { name: given.engine, settings: given.settings ?? {} },
  ),
)

/** The options that `startCluster` and `simulate` share. */
export const sharedClusterOptions = {
  stores: integer(1, TOPOLOGY_LIMITS.stores),
  coordinators: integer(1, TOPOLOGY_LIMITS.coordinators),
  engine: rawEngineSchema,
  addedEngines: z.array(pathSchema),
  schedulers: z.boolean(),
  timeoutMs: timeoutSchema,
}

/** Reads the options of `startCluster`, without looking at files. @throws SandboxError INVALID_ARGUMENT */
export function readClusterOptions(options: unknown) {
  const { stores, coordinators, ...others } = readOptions(options, 'startCluster', {
    ...sharedClusterOptions,
    storeEngines: z.array(rawEngineSchema),
    directory: nonEmptyString,
    allowOtherAccounts: z.boolean(),
  })
  const { storeEngines = [], addedEngines = [], schedulers = false } = others
  return { ...others, topology: omitUndefined({ stores, coordinators }), storeEngines, addedEngines, schedulers }
}
