import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import HelpDocuments from '../../../src-renderer/shell/commands/HelpDocuments.vue'
import { helpPages } from '../../../src-renderer/shell/commands/help-pages'
import { FakeApi } from '../support/fake-api'

async function helpOn(path: string, props: { repository?: string } = {}) {
  const api = new FakeApi()
  api.router.addRoute({ path, component: { render: () => null } })
  await api.router.push(path)
  return mount(HelpDocuments, { props, global: { plugins: [api.plugin()] } })
}

it('links to the page about the shown screen, the guide and the index in the repository', async () => {
  const help = await helpOn('/regions/80001', { repository: 'https://example.org/sandbox' })
  expect(help.findAll('a').map((link) => link.attributes('href'))).toEqual([
    'https://example.org/sandbox/blob/HEAD/docs/guide/07-regions.md',
    'https://example.org/sandbox/blob/HEAD/docs/guide/01-the-whole-store.md',
    'https://example.org/sandbox/blob/HEAD/docs/README.md',
  ])
  expect(help.text()).not.toContain('in the source of this program')
})

it('says where the files are while the repository has no address', async () => {
  const help = await helpOn('/workbench/raft')
  expect(help.findAll('a')).toEqual([])
  expect(help.text()).toContain('docs/use/test-a-raft.md')
  expect(help.text()).toContain('These files are in the source of this program.')
})

it('offers the Chinese first chapter to readers of Chinese', () => {
  expect(helpPages('/live', 'zh-CN')).toContainEqual({ name: 'guide', path: 'docs/guide/01-the-whole-store.zh-CN.md' })
})
