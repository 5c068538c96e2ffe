import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { printableText } from '#base/strings/visible-text'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { PageCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { runCommand } from '#renderer/services/commands/run-command'
import { useCopyLoaded } from '#renderer/services/copy-loaded'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import { rowFileFormats, type RowFileFormat } from '#tools/row-files/common/file-table'
import { fileTableOfNode, useRowSerializer } from './row-serializer'
import { useExpiryNote } from './use-expiry-note'

interface RowFileSource {
  /** Returns the open table, or undefined in the list of all keys. */
  table(): TableNode | undefined
  /** Returns the table's column definitions, or undefined for a key-value table. */
  columns(): RowTable | undefined
  /** Returns the selected rows. */
  rows(): readonly PairView[]
  canWrite(): boolean
  /** Opens the dialog to save all rows. */
  saveAll(): void
  /** Whether the list has a filter whose matches can be saved. */
  canSaveMatches(): boolean
  saveMatches(): void
  /** Opens the dialog to import rows. */
  importRows(): void
}

/**
 * Registers the commands that copy, export and import rows.
 * @returns a menu with all of them, and one with those for the selected rows
 */
export function useRowFiles({
  table,
  columns,
  rows,
  canWrite,
  saveAll,
  canSaveMatches,
  saveMatches,
  importRows,
}: RowFileSource) {
  const { t } = useI18n()
  const serializeRows = useRowSerializer()
  const copyLoaded = useCopyLoaded()
  const expiryNote = useExpiryNote()

  const expiryNotes = (): readonly string[] =>
    expiryNote(table()?.source === 'coordinator' && rows().some(({ key }) => !isTransactionalKey(key.bytes)))
  const serializeSelection = (format: RowFileFormat): Promise<string> => {
    const node = table()
    return node === undefined ? Promise.resolve('') : serializeRows(rows(), format, fileTableOfNode(node, columns()))
  }
  const copyCommands = rowFileFormats.map((format): PageCommand => {
    const title = () => {
      const count = Math.max(1, rows().length)
      return t('data.files.copy', { count, format: t(`data.files.format.${format}`) }, count)
    }
    async function run(): Promise<void> {
      const note = expiryNotes()
      await copyLoaded(
        title(),
        () => serializeSelection(format),
        (copied) => (format === 'json' || printableText(copied) === copied ? note : [...note, t('data.files.escaped')]),
      )
    }
    const unavailable = () => (rows().length === 0 ? t('data.selectFirst') : undefined)
    return { id: `data.copy.${format}`, title, group: 'file', unavailable, run }
  })
  const saveAllCommand: PageCommand = {
    id: 'data.saveAll',
    title: () => t('data.files.saveAll'),
    group: 'file',
    run: saveAll,
  }
  const saveMatchesCommand: PageCommand = {
    id: 'data.saveMatches',
    title: () => t('data.files.saveMatches'),
    group: 'file',
    run: saveMatches,
  }
  const importCommand: PageCommand = {
    id: 'data.import',
    title: () => t('data.files.import'),
    group: 'file',
    run: importRows,
  }
  provideCommands([...copyCommands, saveAllCommand], () => table() !== undefined)
  provideCommands([saveMatchesCommand], canSaveMatches)
  provideCommands([importCommand], () => table() !== undefined && canWrite())

  const itemsOf = (commands: readonly PageCommand[]): readonly MenuItem[] =>
    commands.map(({ id, title }, index) => ({
      id,
      label: title(),
      separated: index === 0,
      run: () => void runCommand(id),
    }))
  /** Returns a disabled item that asks for a selection, which replaces the items for each format. */
  const selectFirstItem = (): MenuItem => ({
    id: 'data.selectFirst',
    label: t('data.files.selected'),
    disabledReason: t('data.selectFirst'),
    run: () => undefined,
  })
  const selectionMenu = computed(() => (rows().length === 0 ? [selectFirstItem()] : itemsOf(copyCommands)))
  const fileMenu = computed(() => [
    ...selectionMenu.value,
    ...itemsOf([
      saveAllCommand,
      ...(canSaveMatches() ? [saveMatchesCommand] : []),
      ...(canWrite() ? [importCommand] : []),
    ]),
  ])
  return { fileMenu, selectionMenu }
}
