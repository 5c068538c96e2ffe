import { useI18n } from 'vue-i18n'
import type { HealthIssue } from '#renderer/parts/problems/use-health-issues'
import { isFailure } from '#tools/inspection/last-hour/common/last-hour'
import type { AffectedTable } from './affected-tables'
import { useHourRows } from './use-hour-rows'

interface ReportParts {
  readonly name: string
  readonly headline: string
  readonly facts: string
  readonly problems: readonly HealthIssue[]
  readonly tables: readonly AffectedTable[]
}

/** Returns a function that formats the Overview screen as Markdown, for pasting into a chat or a ticket. */
export function useReport(): (parts: ReportParts) => string {
  const { t } = useI18n()
  const rows = useHourRows()

  return ({ name, headline, facts, problems, tables }) => {
    const events = rows.value.map(({ event, when, label }) => `${when}: ${isFailure(event) ? `**${label}**` : label}`)
    const section = (title: string, lines: readonly string[]) =>
      lines.length === 0 ? [] : [`## ${title}\n\n${lines.map((line) => `- ${line}`).join('\n')}`]
    return [
      `# ${name}: ${headline}`,
      facts,
      ...section(t('overview.hour.label'), events),
      ...section(
        t('overview.attention'),
        problems.map(({ title, effect, advice = '' }) => `**${title}**: ${effect} ${advice}`.trim()),
      ),
      ...section(
        t('overview.affected.title'),
        tables.map(({ name: table, failing, keys }) => {
          const state = t(`overview.affected.${failing > 0 ? 'fails' : 'works'}`)
          return keys === '' ? `${table}: ${state}` : `${table}: ${state} (${keys})`
        }),
      ),
    ].join('\n\n')
  }
}
