import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, it } from 'vitest'
import { CODE_DIRECTORY, designStatements } from '#app/browser/common/design-statements'
import { en } from '#renderer/locales/tour/en'
import { zhCN } from '#renderer/locales/tour/zh-cn'

it.each([
  { file: 'docs/guide/01-the-whole-store.md', texts: en },
  { file: 'docs/guide/01-the-whole-store.zh-CN.md', texts: zhCN },
])('$file has the statements of the tour; --update rewrites its table', async ({ file, texts }) => {
  const rows = Object.values(texts.statement).map(({ says }, index) => {
    const { number, code = {} } = designStatements[index] ?? {}
    const links = Object.entries(code).map(
      ([name, path]) => `[\`${name.split('.').at(-1)}\`](../../${CODE_DIRECTORY}/${path})`,
    )
    return `| ${number} | ${says} | ${links.join(', ')} |\n`
  })
  expect(designStatements.map(({ id }) => id)).toEqual(Object.keys(texts.statement))
  const page = readFileSync(file, 'utf8')
  const numberedRows = /(?:^\| \d+ +\|.*\n)+/m
  expect(page).toMatch(numberedRows)
  await expect(page.replace(numberedRows, rows.join(''))).toMatchFileSnapshot(resolve(file))
})
