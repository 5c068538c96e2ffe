import type { Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { isSqlKey } from '#renderer/parts/tables/key-ranges'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount } from '#renderer/ui/format'
import type { RowSelection } from './rows/use-row-selection'
import { useReadOnlyReason } from './use-read-only-reason'

interface DataActions {
  readonly canWrite: Readonly<Ref<boolean>>
  /** The reason why the open table cannot be changed, if there is one. */
  readonly whyReadOnly: Readonly<Ref<string | undefined>>
  readonly lacksDefinition: Readonly<Ref<boolean>>
  readonly isRowAwaited: () => boolean
  /** Keeps the next keys as an unsaved change. Without the form that they are meant for, letters would edit a cell. */
  readonly keepKeys: () => void
  readonly selection: RowSelection
  readonly canUndo: Readonly<Ref<boolean>>
  readonly endsWithStrayKeys: () => boolean
  readonly add: () => Promise<void>
  readonly edit: () => Promise<void>
  readonly remove: () => Promise<void>
  readonly undo: () => Promise<void>
  readonly newTable: () => void
  readonly tableFromFile: () => void
  readonly reload: () => void
}

/** Registers the commands of the Data screen. Those that write are hidden while a remote cluster is read-only. */
export function provideDataCommands(actions: DataActions): void {
  const { t, locale } = useI18n()
  const session = useSessionStore()
  const { canWrite, whyReadOnly, selection } = actions
  const selectedCount = () => selection.rows.value.length
  const readOnlyReason = useReadOnlyReason()
  const writeRefusal = () => readOnlyReason.value
  const refusalOfTable = () => writeRefusal() ?? whyReadOnly.value
  function refusalOfSelection(): string | undefined {
    if (selectedCount() === 0) return t(selection.marked.value.size > 0 ? 'data.notListed' : 'data.selectFirst')
    return selection.rows.value.some(({ key }) => isSqlKey(key)) ? t('data.managedBySql') : undefined
  }
  const refusalOfRows = () => refusalOfTable() ?? refusalOfSelection()
  function refuse(title: string, text: string): void {
    notice.value = { kind: 'reason', title, text }
    actions.keepKeys()
  }
  const refuseAddition = () => refuse(t('data.addRow'), t('data.noDefinitionYet'))
  // An undo would take back an earlier change than the user means, and move the cursor to its row.
  const refuseUndo = () => refuse(t('data.undoChange'), t('data.grid.strayBeforeUndo'))
  provideCommands(
    [
      {
        id: 'data.add',
        title: () => t('data.addRow'),
        group: 'edit',
        keys: ['Mod+I'],
        unavailable: refusalOfTable,
        run: () => (actions.lacksDefinition.value ? refuseAddition() : actions.add()),
      },
      {
        id: 'data.edit',
        title: () => t('data.edit'),
        group: 'edit',
        keys: ['Mod+E'],
        unavailable() {
          if (actions.isRowAwaited()) return refusalOfTable()
          return refusalOfRows() ?? (selectedCount() > 1 ? t('data.selectOne') : undefined)
        },
        run: () => (actions.isRowAwaited() ? actions.keepKeys() : actions.edit()),
      },
      {
        id: 'data.delete',
        title: () =>
          t('data.delete', { count: formatCount(selectedCount(), locale.value) }, Math.max(1, selectedCount())),
        group: 'edit',
        unavailable: refusalOfRows,
        run: actions.remove,
      },
      {
        id: 'data.undo',
        title: () => t('data.undoChange'),
        group: 'edit',
        keys: ['Mod+Z'],
        unavailable: () =>
          writeRefusal() ??
          (actions.canUndo.value || actions.endsWithStrayKeys() ? undefined : t('data.noChangeToUndo')),
        run: () => (actions.endsWithStrayKeys() ? refuseUndo() : actions.undo()),
      },
      {
        id: 'data.newTable',
        title: () => t('data.newTable'),
        group: 'cluster',
        unavailable: writeRefusal,
        run: actions.newTable,
      },
      {
        id: 'data.tableFromFile',
        title: () => t('data.fromFile.title'),
        group: 'file',
        unavailable: writeRefusal,
        run: actions.tableFromFile,
      },
    ],
    () => canWrite.value || session.remote === undefined,
  )
  provideCommands(
    [{ id: 'data.reload', title: () => t('data.reload'), group: 'view', run: actions.reload }],
    () => session.capabilities.live,
  )
}
