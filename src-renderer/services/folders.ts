import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { mayDiscardAll } from '../ui/fields/unsaved-input'
import { onWebsite } from './commands/platform'
import { runAction } from './commands/run-command'
import { useApiClient } from './connection/api-client'
import { useSessionStore } from './stores/session-store'

/** Returns the actions that show the folders of stopped nodes in place of the open cluster, and end that. */
export function useFolders() {
  const { t } = useI18n()
  const client = useApiClient()
  const router = useRouter()
  const session = useSessionStore()

  /** Opens folders, and goes to an address. It rejects with the error of the API. */
  async function open(paths: readonly string[], address = '/overview'): Promise<void> {
    await client.session.openFolders.mutate({ paths: [...paths] })
    await session.load()
    await router.push(address)
  }

  return {
    /** Whether folders can be read at all. A web page cannot. */
    areReadable: !onWebsite(),
    open,
    /** Opens one folder, and shows any error as a notice. */
    offer: async (path: string, address?: string) =>
      (await mayDiscardAll()) && runAction(t('openFolders.title'), () => open([path], address)),
    close: () => runAction(t('openFolders.close'), () => client.session.closeFolders.mutate()),
  }
}
