import type { ShownProblem } from '#renderer/parts/problems/shown-problems'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { isFailure } from '#tools/inspection/timeline/common/timeline-event'
import type { ShownTable } from './affected-tables'
import { useHourRows } from './use-hour-rows'

interface ReportContents {
  readonly name: string
  readonly headline: string
  readonly facts: string
  readonly problems: readonly ShownProblem[]
  readonly tables: readonly ShownTable[]
  readonly tablesNote: string
}

/** Returns a function that formats the Overview screen as Markdown, for pasting into a chat or a ticket. */
export function useReport(): (parts: ReportContents) => string {
  const { t } = useClusterI18n()
  const rows = useHourRows()

  return ({ name, headline, facts, problems, tables, tablesNote }) => {
    const events = rows.value.map(({ event, when, label }) => `${when}: ${isFailure(event) ? `**${label}**` : label}`)
    const section = (title: string, lines: readonly string[]) =>
      lines.length === 0 ? [] : [`## ${title}\n\n${lines.map((line) => `- ${line}`).join('\n')}`]
    return [
      `# ${name}: ${headline}`,
      facts,
      ...section(t('overview.hour.label'), events),
      ...section(
        t('overview.attention'),
        problems.map(({ title, effect, details = [], advice = '' }) =>
          [`**${title}**: ${effect} ${translateText(t, advice)}`.trim(), ...details].join('\n  - '),
        ),
      ),
      ...section(
        t('overview.affected.title'),
        tables.map(({ name: table, state, keys }) =>
          keys === '' ? `${table}: ${state}` : `${table}: ${state} (${keys})`,
        ),
      ),
      ...(tablesNote === '' ? [] : [tablesNote]),
    ].join('\n\n')
  }
}
