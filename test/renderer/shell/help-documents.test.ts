import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { helpPages } from '#renderer/shell/commands/help-pages'
import HelpDocuments from '#renderer/shell/commands/HelpDocuments.vue'
import { FakeApi } from '../support/fake-api'

async function helpOn(path: string) {
  const api = new FakeApi()
  api.router.addRoute({ path, component: { render: () => null } })
  await api.router.push(path)
  return mount(HelpDocuments, { global: { plugins: [api.plugin()] } })
}

it('links to the page about the shown screen, the guide and the index', async () => {
  const help = await helpOn('/regions/80001')
  expect(help.findAll('a').map((link) => link.attributes('href'))).toEqual([
    '/docs/guide/07-regions.md',
    '/docs/guide/01-the-whole-store.md',
    '/docs/README.md',
  ])
})

it('offers the Chinese first chapter to readers of Chinese', () => {
  expect(helpPages('/live', 'zh-CN')).toContainEqual({ name: 'guide', path: 'docs/guide/01-the-whole-store.zh-CN.md' })
})
