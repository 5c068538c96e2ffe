// Advice is data as well as prose, so that scripts and tests can follow it. Sentences take their commands from here.

import { text } from '#locales/database/text'
import type { CommandParameter, Text } from '#locales/text'

/** The id of a store, or the `host:port` of a coordinator. */
export type AdvisedNode = number | string

/** Work for which there is no command. docs/reference/problems.md describes each action. */
export type ManualAction =
  | 'start-node'
  | 'restart-node'
  | 'repair-disk'
  | 'repair-network'
  | 'give-address'
  | 'delete-old-files'
  | 'restore-backup'
  | 'wait'

/** A step that one command performs. */
export type CommandStep =
  | { readonly action: 'remove-replica' | 'add-replica'; readonly regionId: number; readonly storeId: number }
  | { readonly action: 'drop-region' | 'rebuild-index'; readonly regionId: number }
  | { readonly action: 'remove-store'; readonly storeId: number }
  | { readonly action: 'resolve-lock'; readonly keyHex: string }
  | { readonly action: 'cancel-job'; readonly jobId: number }
  | { readonly action: 'add-store' | 'allow-writes' | 'start-gc' }

/** One step of the advice for a problem. */
export type AdviceStep = CommandStep | { readonly action: ManualAction; readonly nodes: readonly AdvisedNode[] }

/** The switch is for all tenants, and leaves their safe points as they are (RunUpdateGCFlag in DingoDB's client_v2/coordinator.cc). */
const collectionCommand = (flag: 'start' | 'stop'): CommandParameter =>
  text.command`dingodb_cli UpdateGCFlag --gc_flag ${flag}`

/** The sentences that say how to stop DingoDB's garbage collection for a read, and how to start it again. */
export const howToStopCollection = (): Text =>
  text('conditions.stopCollection', { stop: collectionCommand('stop'), start: collectionCommand('start') })

/** Returns the command line of a step. */
export function commandOf(step: CommandStep): CommandParameter {
  switch (step.action) {
    case 'remove-replica':
      return text.command`dingo-sandbox region move ${step.regionId} --from ${text.node(step.storeId)}`
    case 'add-replica':
      return text.command`dingo-sandbox region move ${step.regionId} --to ${text.node(step.storeId)}`
    case 'drop-region':
      return text.command`dingo-sandbox region drop ${step.regionId}`
    case 'rebuild-index':
      return text.command`dingo-sandbox region rebuild-index ${step.regionId}`
    case 'add-store':
      return text.command`dingo-sandbox store add`
    case 'remove-store':
      return text.command`dingo-sandbox store remove ${text.node(step.storeId)}`
    case 'resolve-lock':
      return text.command`dingo-sandbox lock resolve --hex ${text.key(step.keyHex)}`
    case 'cancel-job':
      return text.command`dingo-sandbox jobs cancel ${step.jobId} --clean-up`
    case 'allow-writes':
      return text.command`dingodb_cli UpdateForceReadOnly --force_read_only=false --force_read_only_reason done`
    case 'start-gc':
      return collectionCommand('start')
  }
}

/** Returns one step for these nodes, or no step if there are none. */
export const stepsFor = (action: ManualAction, nodes: readonly AdvisedNode[]): readonly AdviceStep[] =>
  nodes.length === 0 ? [] : [{ action, nodes }]

/** Returns the steps that replace a replica on its store, and their commands. Unlike DingoDB's own tool, they check the rows. */
export function replicaReplacement(regionId: number, storeId: number) {
  const remove: CommandStep = { action: 'remove-replica', regionId, storeId }
  const add: CommandStep = { action: 'add-replica', regionId, storeId }
  return { steps: [remove, add], commands: { remove: commandOf(remove), add: commandOf(add) } }
}
