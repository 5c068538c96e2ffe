import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import type { PageCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { parseIdParam } from '#renderer/services/url-params'
import { allNodes } from './cluster-picture'
import { useClusterPicture } from './use-cluster-picture'
import { useInspection } from './use-inspection'
import { useNodeMenu } from './use-node-menu'

/** Registers the commands that change the inspected node's links, add a store, or kill a leader. */
export function useClusterCommands(): void {
  const { t } = useI18n()
  const route = useRoute()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const nodeControl = useNodeControlStore()
  const live = useLiveStore()
  const { inspectedNodeId, inspectedRegionId } = useInspection()
  const picture = useClusterPicture()
  const { openLink } = useNodeMenu()

  const inspectedNode = computed(() => allNodes(picture.value).find(({ nodeId }) => nodeId === inspectedNodeId.value))
  /** The inspected region, or else the one that the Regions screen or the Live screen shows. */
  const chosenRegionId = computed(
    () => inspectedRegionId.value ?? (route.name === 'region' ? parseIdParam(route.params['regionId']) : live.regionId),
  )
  const regionLeaderId = computed(
    () => overview.overview?.tiles.find(({ regionId }) => regionId === chosenRegionId.value)?.leaderStoreId,
  )
  const leaderOfCoordinators = computed(() => picture.value.coordinators.find(({ isLeader }) => isLeader))

  const noClusterReason = () => (session.capabilities.control ? undefined : t('cluster.command.noCluster'))

  const linkCommand = (
    id: string,
    title: 'disconnectLink' | 'delayLink' | 'reconnectLink',
    needsFaultyLink: boolean,
  ): PageCommand => ({
    id,
    title: () => t(`cluster.command.${title}`),
    group: 'cluster',
    unavailable: () => {
      const faultyLinks = [...(session.view?.cutLinks ?? []), ...(session.view?.delayedLinks ?? [])]
      return (
        noClusterReason() ??
        (inspectedNode.value === undefined ? t('cluster.command.chooseNode') : undefined) ??
        (needsFaultyLink &&
        !faultyLinks.some(({ from, to }) => from === inspectedNodeId.value || to === inspectedNodeId.value)
          ? t('cluster.refusal.noCutLink')
          : undefined)
      )
    },
    run: () => {
      if (inspectedNodeId.value !== undefined) openLink(inspectedNodeId.value)
    },
  })

  provideCommands(
    [
      linkCommand('cluster.disconnectLink', 'disconnectLink', false),
      linkCommand('cluster.delayLink', 'delayLink', false),
      linkCommand('cluster.reconnectLink', 'reconnectLink', true),
      {
        id: 'cluster.addStore',
        title: () => t('cluster.store.add'),
        group: 'cluster',
        unavailable: () => noClusterReason() ?? (nodeControl.isAddingStore ? t('cluster.store.adding') : undefined),
        run: nodeControl.addStore,
      },
      {
        id: 'cluster.killLeader',
        title: () => t('cluster.command.killLeader'),
        group: 'cluster',
        isHarmful: true,
        isOnScreen: () => true,
        unavailable: () =>
          noClusterReason() ??
          (chosenRegionId.value === undefined ? t('cluster.command.chooseRegion') : undefined) ??
          (regionLeaderId.value === undefined ? t('cluster.command.noLeader') : undefined),
        run: () =>
          regionLeaderId.value === undefined ? undefined : nodeControl.runNodeAction('kill', regionLeaderId.value),
      },
      {
        id: 'cluster.killCoordinatorLeader',
        title: () => t('cluster.command.killCoordinatorLeader'),
        group: 'cluster',
        isHarmful: true,
        unavailable: () =>
          noClusterReason() ?? (leaderOfCoordinators.value === undefined ? t('cluster.command.noLeader') : undefined),
        run: () =>
          leaderOfCoordinators.value === undefined
            ? undefined
            : nodeControl.runNodeAction('kill', leaderOfCoordinators.value.nodeId),
      },
    ],
    () => session.remote === undefined,
  )
}
