import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { languagePreferences, themePreferences } from '#app/session/common/preference-choices'
import type { PageCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { onMac, onWebsite, RELEASES_URL } from '#renderer/services/commands/platform'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCopyLoaded } from '#renderer/services/copy-loaded'
import { useSwitchLesson } from '#renderer/services/lessons'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import { lastAddressOf } from '../last-addresses'
import { useLayoutStore } from '../layout-store'
import { useCurrentLink } from '../links'
import { isScreenAvailable, screens } from '../screens'
import { useWithoutEnded } from '../without-ended'

/** Callbacks that open the global dialogs. */
export interface ShellDialogs {
  openSearch(): void
  openNewCluster(): void
  openHelp(): void
}

/**
 * Registers the commands that all screens share. The window's menu must use the same ids and shortcuts
 * (src-main/app/electron/menu/commands.ts).
 */
export function provideShellCommands(dialogs: ShellDialogs): void {
  const { t } = useI18n()
  const session = useSessionStore()
  provideCommands([
    ...goCommands(t, dialogs),
    ...viewCommands(t),
    ...sessionCommands(t, dialogs),
    ...preferenceCommands(t),
    { id: 'help.keys', title: () => t('command.help'), group: 'help', keys: ['?'], run: dialogs.openHelp },
  ])
  // A website is always the latest version.
  provideCommands([updatesCommand(t)], () => !onWebsite())
  provideSharingCommands(t)
  provideScreenCommands(t)
  provideCommands([repairCommand(t)], () => session.remote === undefined)
}

type Translate = ReturnType<typeof useI18n>['t']

/** Returns the command that opens the releases page in the browser. The program itself contacts no server. */
export const updatesCommand = (
  t: (id: 'command.updates' | 'command.noReleases') => string,
  releasesUrl = RELEASES_URL,
): PageCommand => ({
  id: 'help.updates',
  title: () => t('command.updates'),
  group: 'help',
  unavailable: () => (releasesUrl === undefined ? t('command.noReleases') : undefined),
  run: () => void window.open(releasesUrl, '_blank', 'noopener'),
})

function goCommands(t: Translate, { openSearch }: ShellDialogs): readonly PageCommand[] {
  const router = useRouter()
  return [
    { id: 'go.search', title: () => t('search.title'), group: 'go', keys: ['Mod+K', 'Mod+P'], run: openSearch },
    {
      id: 'go.back',
      title: () => t('command.back'),
      group: 'go',
      keys: onMac ? ['Mod+[', 'Alt+Left'] : ['Alt+Left'],
      run: () => router.back(),
    },
    {
      id: 'go.forward',
      title: () => t('command.forward'),
      group: 'go',
      keys: onMac ? ['Mod+]', 'Alt+Right'] : ['Alt+Right'],
      run: () => router.forward(),
    },
  ]
}

function provideScreenCommands(t: Translate): void {
  const router = useRouter()
  const withoutEnded = useWithoutEnded()
  const session = useSessionStore()
  for (const screen of screens) {
    const { name, digit } = screen
    const command: PageCommand = {
      id: `view.${name}`,
      title: () => t(`screen.${name}`),
      group: 'view',
      get keys(): NonNullable<PageCommand['keys']> {
        const shortcutOwner = screens.find((each) => each.digit === digit && isScreenAvailable(each, session.view))
        return digit !== undefined && shortcutOwner === screen ? [`Ctrl+${digit}`] : []
      },
      run: () => void router.push(withoutEnded(lastAddressOf(name))),
    }
    provideCommands([command], () => isScreenAvailable(screen, session.view))
  }
  const heatMap: PageCommand = {
    id: 'view.heatMap',
    title: () => t('heatMap.command'),
    group: 'view',
    run: () => void router.push('/metrics?view=keys'),
  }
  const slowRequests: PageCommand = {
    id: 'view.slowRequests',
    title: () => t('slowRequests.command'),
    group: 'view',
    run: () => void router.push('/metrics?view=slow'),
  }
  provideCommands([heatMap, slowRequests], () => session.capabilities.live)
  const locks: PageCommand = {
    id: 'view.locks',
    title: () => t('command.locks'),
    group: 'view',
    run: () => void router.push('/data/all?view=locks'),
  }
  provideCommands([locks], () => session.remote !== undefined && session.capabilities.rows)
}

function provideSharingCommands(t: Translate): void {
  const copyLoaded = useCopyLoaded()
  const currentLink = useCurrentLink()
  const copyLink: PageCommand = {
    id: 'view.copyLink',
    title: () => t('command.copyLink'),
    group: 'view',
    run: async () => void (await copyLoaded(t('command.copyLink'), currentLink)),
  }
  provideCommands([copyLink])
}

function viewCommands(t: Translate): readonly PageCommand[] {
  const layout = useLayoutStore()
  return [
    {
      id: 'view.panel',
      title: () => t('command.panel'),
      group: 'view',
      keys: ['Mod+J'],
      run: () => layout.togglePanel(),
    },
  ]
}

function sessionCommands(t: Translate, { openNewCluster }: ShellDialogs): readonly PageCommand[] {
  const client = useApiClient()
  const session = useSessionStore()
  const switchLesson = useSwitchLesson()
  const isClosed = () => session.view === undefined || session.view.phase === 'closed'
  return [
    {
      id: 'session.new',
      title: () => t('command.newCluster'),
      group: 'file',
      keys: ['Mod+N'],
      unavailable: () => (session.isOfTest ? t('shell.ofTest') : undefined),
      run: openNewCluster,
    },
    {
      id: 'session.close',
      title: () => t(session.remote ? 'command.disconnect' : 'command.closeCluster'),
      group: 'file',
      isHarmful: true,
      unavailable: () => {
        if (session.isOfTest && !session.folders && !session.isLesson) return t('shell.ofTest')
        return isClosed() ? t('shell.noCluster') : undefined
      },
      run: async () => {
        if (session.folders) await client.session.closeFolders.mutate()
        else if (session.isLesson) await switchLesson()
        else if (await mayDiscardAll()) await client.session.close.mutate()
      },
    },
  ]
}

function repairCommand(t: Translate): PageCommand {
  const session = useSessionStore()
  const nodeControl = useNodeControlStore()
  return {
    id: 'cluster.reconnectAll',
    title: () => t('command.reconnectAll'),
    group: 'cluster',
    unavailable: () => {
      if (!session.isRunning) return t('shell.noCluster')
      const { cutLinks, delayedLinks } = session.view ?? { cutLinks: [], delayedLinks: [] }
      return cutLinks.length + delayedLinks.length === 0 ? t('command.noCutLinks') : undefined
    },
    run: () => nodeControl.reconnectAll(),
  }
}

function preferenceCommands(t: Translate): readonly PageCommand[] {
  const preferences = usePreferencesStore()
  const themeNames = { system: 'settings.system', light: 'settings.light', dark: 'settings.dark' } as const
  const languageNames = { system: () => t('settings.system'), en: () => 'English', 'zh-CN': () => '中文' }
  return [
    ...themePreferences.map((theme): PageCommand => ({
      id: `theme.${theme}`,
      title: () => t('command.theme', { name: t(themeNames[theme]) }),
      group: 'view',
      run: () => preferences.change({ theme }),
    })),
    ...languagePreferences.map((language): PageCommand => ({
      id: `language.${language}`,
      title: () => t('command.language', { name: languageNames[language]() }),
      group: 'view',
      run: () => preferences.change({ language }),
    })),
  ]
}
