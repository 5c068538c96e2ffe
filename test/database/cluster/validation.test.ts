import { expect, it } from 'vitest'
import * as z from 'zod/mini'
import { rawEngineSpecSchema } from '#database/cluster/engines/user-engine'
import { integer, nonEmptyString, parseJson } from '#database/cluster/validation'

const schema = z.object({
  nodes: z.optional(z.array(z.object({ port: integer(1, 65_535), host: z.optional(nonEmptyString) }))),
  engine: z.optional(rawEngineSpecSchema),
})

it.each([
  ['{"nodes":[{"port":1.5}]}', 'nodes[0].port', '1.5. Possible: 1 … 65535'],
  ['{"nodes":[{}]}', 'nodes[0].port', 'missing. Possible: 1 … 65535'],
  ['{"nodes":[{"port":1,"host":""}]}', 'nodes[0].host', '"". Possible: "…"'],
  ['{"nodes":{}}', 'nodes', '{}. Possible: […]'],
  ['{"engine":"paper"}', 'engine', '"paper". Possible: '],
  ['{"engine":{}}', 'engine.module', 'missing. Possible: "…"'],
  ['{"engine":{"command":"a"}}', 'engine.command', '"a". Possible: […]'],
  ['{"engine":{"module":"/a","settings":{"size":1}}}', 'engine.settings.size', '1. Possible: "…"'],
])('names the invalid field of %s, its value and the possible ones', (json, field, ending) => {
  const message: unknown = expect.stringContaining(`The field "${field}" of a.json is ${ending}`)
  expect(() => parseJson(schema, json, 'a.json', 'WORKSPACE_DAMAGED')).toThrow(
    expect.objectContaining({ code: 'WORKSPACE_DAMAGED', message, details: { field } }),
  )
})
