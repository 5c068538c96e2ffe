import { useI18n } from 'vue-i18n'
import { copyText } from '../ui/copy-text'
import { runAction } from './commands/run-command'
import { notice } from './notice'

/**
 * Returns a function that loads a text, copies it, and resolves to whether the copy is complete. A notice reports the
 * outcome, or what the copy lacks.
 */
export function useCopyLoaded(): (
  title: string,
  load: () => Promise<string>,
  notesFor?: (loadedText: string) => readonly string[],
) => Promise<boolean> {
  const { t } = useI18n()
  return async (title, load, notesFor) => {
    let isComplete = false
    await runAction(title, async () => {
      const loadedText = await load()
      const problems = copyText(loadedText) ? (notesFor?.(loadedText) ?? []) : [t('action.notCopied')]
      const [first = t('action.copied'), second] = problems
      const text = second === undefined ? first : t('sentences', { first, second })
      isComplete = problems.length === 0
      notice.value = { kind: 'reason', title, text, isProblem: !isComplete }
    })
    return isComplete
  }
}
