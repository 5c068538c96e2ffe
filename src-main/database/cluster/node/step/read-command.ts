import * as z from 'zod/mini'
import { SandboxError } from '#base/errors/sandbox-error'
import { integer, nonEmptyString, orUndefined, validate } from '#database/cluster/validation'
import { stopModes } from '#database/tracing/breakpoint'
import { operationNames, stageNames } from '#database/tracing/common/stages'
import { parseCondition } from '#database/tracing/condition'
import { text } from '#locales/database/text'
import type { NodeCommand } from '../node-events'
import { fromStepJson } from './step-json'

const bytes = z.instanceof(Uint8Array)
const regionId = orUndefined(integer(1))
const nodeId = orUndefined(integer(0))
const operation = orUndefined(z.enum(operationNames))
const keys = orUndefined(
  z.object({
    prefixes: z.array(bytes),
    table: orUndefined(z.object({ tableId: integer(1), name: nonEmptyString, prefix: bytes })),
  }),
)
const breakpoint = z.object({
  breakpointId: nonEmptyString,
  isEnabled: z.boolean(),
  stage: orUndefined(z.enum(stageNames)),
  nodeId,
  regionId,
  operation,
  keys,
  messageType: orUndefined(nonEmptyString),
  condition: z.string(),
  hitCount: integer(1),
})
const stop = z.object({
  traceId: nonEmptyString,
  at: z.enum(['stage', 'part', 'commit', 'apply', 'response']),
  nodeId,
  isAnswered: z.optional(z.boolean()),
})
const action = z.union([
  z.object({ kind: z.literal('delay'), delayMs: integer(0) }),
  z.object({ kind: z.enum(['deliver', 'drop', 'duplicate']) }),
])
const commandSchema = z.discriminatedUnion(
  'kind',
  [
    z.object({
      kind: z.literal('configure'),
      breakpoints: z.array(breakpoint),
      rule: z.object({ oneIn: integer(0), regionId, keys, operation }),
      mode: z.enum(stopModes),
      stops: z.array(stop),
      stopsAll: z.boolean(),
    }),
    z.object({ kind: z.literal('release'), pauseId: nonEmptyString, action }),
    z.object({ kind: z.literal('release-all') }),
    z.object({ kind: z.literal('freeze'), isFrozen: z.boolean() }),
    z.object({ kind: z.literal('mark'), causes: z.array(integer(0)) }),
  ],
  'configure, release, release-all, freeze, mark',
)

/**
 * Parses and validates a tracing command from a remote client.
 * @throws SandboxError INVALID_ARGUMENT, BREAKPOINT_CONDITION_INVALID
 */
export function readCommand(json: string): NodeCommand {
  const command = validate(commandSchema, decodeCommand(json), 'the tracing command')
  // Validate the conditions now: later, an invalid one would silently match nothing.
  if (command.kind === 'configure') for (const { condition } of command.breakpoints) parseCondition(condition)
  return command
}

function decodeCommand(json: string): unknown {
  try {
    return fromStepJson(json)
  } catch (cause) {
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.invalidTraceCommand'), { cause })
  }
}
