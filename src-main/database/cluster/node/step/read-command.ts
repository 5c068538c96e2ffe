import { SandboxError } from '#base/errors/sandbox-error'
import { PlainData } from '#database/cluster/plain-data'
import type { StepTarget } from '#database/tracing/agent-messages'
import {
  stopModes,
  type Breakpoint,
  type KeyScope,
  type MessageAction,
  type TraceRule,
} from '#database/tracing/breakpoint'
import { operationNames, stageNames } from '#database/tracing/common/stages'
import { parseCondition } from '#database/tracing/condition'
import { text } from '#locales/database/text'
import type { NodeCommand } from '../node-events'
import { fromStepJson } from './step-json'

const commandKinds = ['configure', 'release', 'release-all', 'freeze', 'mark'] as const
const stopPlaces = ['stage', 'part', 'commit', 'apply', 'response'] as const
const actionKinds = ['deliver', 'drop', 'duplicate', 'delay'] as const

/**
 * Parses and validates a tracing command from a remote client.
 * @throws SandboxError INVALID_ARGUMENT, BREAKPOINT_CONDITION_INVALID
 */
export function readCommand(json: string): NodeCommand {
  const data = new PlainData(parseJson(json), 'the tracing command')
  const kind = data.field('kind').oneOf(commandKinds)
  switch (kind) {
    case 'configure':
      return {
        kind,
        breakpoints: data.field('breakpoints').list().map(readBreakpoint),
        rule: readRule(data.field('rule')),
        mode: data.field('mode').oneOf(stopModes),
        stops: data.field('stops').list().map(readStop),
        stopsAll: data.field('stopsAll').boolean(),
      }
    case 'release':
      return { kind, pauseId: data.field('pauseId').text(), action: readAction(data.field('action')) }
    case 'release-all':
      return { kind }
    case 'mark':
      return {
        kind,
        causes: data
          .field('causes')
          .list()
          .map((number) => number.integer(0)),
      }
    case 'freeze':
      return { kind, isFrozen: data.field('isFrozen').boolean() }
  }
}

function parseJson(json: string): unknown {
  try {
    return fromStepJson(json)
  } catch (cause) {
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.invalidTraceCommand'), { cause })
  }
}

function readBreakpoint(data: PlainData): Breakpoint {
  const condition = data.field('condition').string()
  // Validate the condition now: later, an invalid one would silently match nothing.
  parseCondition(condition)
  return {
    breakpointId: data.field('breakpointId').text(),
    isEnabled: data.field('isEnabled').boolean(),
    stage: data.optional('stage')?.oneOf(stageNames),
    nodeId: data.optional('nodeId')?.integer(0),
    regionId: data.optional('regionId')?.integer(1),
    operation: data.optional('operation')?.oneOf(operationNames),
    keys: readKeyScope(data.field('keys')),
    messageType: data.optional('messageType')?.text(),
    condition,
    hitCount: data.field('hitCount').integer(1),
  }
}

function readRule(data: PlainData): TraceRule {
  return {
    oneIn: data.field('oneIn').integer(0),
    regionId: data.optional('regionId')?.integer(1),
    keys: readKeyScope(data.field('keys')),
    operation: data.optional('operation')?.oneOf(operationNames),
  }
}

function readKeyScope(data: PlainData): KeyScope | undefined {
  if (!data.exists) return undefined
  const table = data.optional('table')
  return {
    prefixes: data
      .field('prefixes')
      .list()
      .map((prefix) => prefix.bytes()),
    table: table && {
      tableId: table.field('tableId').integer(1),
      name: table.field('name').text(),
      prefix: table.field('prefix').bytes(),
    },
  }
}

function readStop(data: PlainData): StepTarget {
  return {
    traceId: data.field('traceId').text(),
    at: data.field('at').oneOf(stopPlaces),
    nodeId: data.optional('nodeId')?.integer(0),
    isAnswered: data.optional('isAnswered')?.boolean(),
  }
}

function readAction(data: PlainData): MessageAction {
  const kind = data.field('kind').oneOf(actionKinds)
  return kind === 'delay' ? { kind, delayMs: data.field('delayMs').integer(0) } : { kind }
}
