import { useI18n } from 'vue-i18n'
import { copyText } from '../ui/copy-text'
import { runAction } from './commands/run-command'
import { notice } from './notice'

/** Returns a function that loads a text and copies it. A notice reports the outcome, or what the copy lacks. */
export function useCopyLoaded(): (
  title: string,
  load: () => Promise<string>,
  notesFor?: (loadedText: string) => readonly string[],
) => Promise<void> {
  const { t } = useI18n()
  return async (title, load, notesFor) => {
    await runAction(title, async () => {
      const loadedText = await load()
      const problems = copyText(loadedText) ? (notesFor?.(loadedText) ?? []) : [t('action.notCopied')]
      const [first = t('action.copied'), second] = problems
      const text = second === undefined ? first : t('sentences', { first, second })

      notice.value = { kind: 'reason', title, text, isProblem: problems.length > 0 }
    })
  }
}
