import { useI18n } from 'vue-i18n'
import type { TableJobRegion, TableJobReplica, TableJobView } from '#database/tracing/common/table-job'
import type { ReplicaStepKind } from '#database/tracing/common/table-steps'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useNodeControlStore, type NodeAction } from '#renderer/services/stores/node-control-store'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'

const hasDone = ({ steps }: TableJobReplica, step: ReplicaStepKind) =>
  steps.some(({ kind, progress }) => kind === step && progress === 'done')

/** Whether a replica has saved its record but not started. Without Raft, it starts on becoming NORMAL. */
const isSavedButNotStarted = (replica: TableJobReplica) =>
  hasDone(replica, 'save-record') && !hasDone(replica, 'init-peer') && !hasDone(replica, 'set-normal')

/** Provides the faults that the user can inject while a table is created or deleted. Past moments offer none. */
export function useJobFaults() {
  const { t } = useI18n()
  const live = useLiveStore()
  const control = useNodeControlStore()
  const { nameOf } = useLiveMessages()

  const stateOf = (storeId: number) => live.shown?.nodes.get(storeId) ?? 'running'

  /** Returns the menu of a store's card. */
  function actionsOf(storeId: number): readonly MenuItem[] {
    if (!live.isNow) return []
    const on = (action: NodeAction): MenuItem => ({
      id: action,
      label: t(`live.action.${action}`),
      danger: action === 'kill',
      run: () => void control.runNodeAction(action, storeId),
    })
    if (stateOf(storeId) === 'paused') return [on('resume'), on('kill')]
    return stateOf(storeId) === 'running' ? [on('kill'), on('restart'), on('pause')] : [on('start')]
  }

  const suggest = (id: string, textId: string, action: NodeAction, { storeId }: TableJobReplica): MenuItem => ({
    id,
    label: t(textId, { store: nameOf(storeId) }),
    run: () => void control.runNodeAction(action, storeId),
  })

  /** Returns the faults that can still change how the job ends. */
  function faultsOf({ kind }: TableJobView, { replicas, deletedOn }: TableJobRegion): readonly MenuItem[] {
    const runningReplicas = replicas.filter(({ storeId }) => stateOf(storeId) === 'running')
    const victim = runningReplicas.findLast(({ storeId }) => !deletedOn.includes(storeId))
    const unstartedReplica = runningReplicas.find(isSavedButNotStarted)
    const killTextId = runningReplicas.length < replicas.length ? 'killAnother' : 'kill'
    return [
      ...(victim ? [suggest('kill', `jobPicture.suggest.${killTextId}.${kind}`, 'kill', victim)] : []),
      ...(unstartedReplica ? [suggest('power', 'jobPicture.suggest.cutPower', 'kill', unstartedReplica)] : []),
    ]
  }

  /** Suggests the interesting faults, and starting or resuming each store that is down. */
  function suggestionsOf(job: TableJobView, region: TableJobRegion | undefined): readonly MenuItem[] {
    if (!live.isNow || region === undefined) return []
    const recoveryItems = region.replicas.flatMap((replica) => {
      const state = stateOf(replica.storeId)
      if (state === 'running' || state === 'starting' || state === 'stopping') return []
      const action = state === 'paused' ? 'resume' : 'start'
      return suggest(`${action}-${replica.storeId}`, `jobPicture.suggest.${action}`, action, replica)
    })
    return [...(region.isDone ? [] : faultsOf(job, region)), ...recoveryItems]
  }

  return { stateOf, actionsOf, suggestionsOf }
}
