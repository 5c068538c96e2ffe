import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'

const sourceOf = (file: string) =>
  readFileSync(new URL(`../../../../src-main/database/raft/core/${file}`, import.meta.url), 'utf8')

const lines = sourceOf('raft-core.ts').split(/\r?\n/)
const header = lines.findIndex((line) => line.startsWith('// Figure 2 of the paper'))
/** Headings have neither an indent nor columns. */
const rows = lines
  .slice(header + 1, lines.indexOf('//', header))
  .filter((line) => line.includes('  '))
  .map((line) => line.slice(2).trim().split(/ {2,}/))

describe('the table of figure 2 in raft-core.ts', () => {
  it('has the three rules that the introduction names', () => {
    for (const rule of ['VOTING RULE', 'CONSISTENCY CHECK', 'COMMIT RULE']) expect(rows.join()).toContain(rule)
  })

  it.each(rows)('finds "%s" in %s, which declares %s', (_rule, file, name) => {
    const topLevel = `^(export )?(class|interface|function) ${name}\\b`
    const method = `^  #?${name}\\((.*\\): .* \\{)?$`
    expect(sourceOf(file)).toMatch(new RegExp(`${topLevel}|${method}`, 'm'))
  })
})
