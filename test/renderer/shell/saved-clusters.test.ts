import { flushPromises, mount } from '@vue/test-utils'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import SaveClusterDialog from '#renderer/shell/saved-clusters/SaveClusterDialog.vue'
import { closedSession, FakeApi } from '../support/fake-api'
import { remoteSession } from '../support/remote-session'

const missing = { storeIds: [20_003], regionIds: [1003, 1006], sqlTables: false }

let api: FakeApi
let page: ReturnType<typeof mount>
beforeEach(() => {
  api = new FakeApi()
  page = mount(SaveClusterDialog, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  useSessionStore(api.pinia).view = { ...closedSession, phase: 'running' }
})
afterEach(() => {
  page.unmount()
  notice.value = undefined
  vi.restoreAllMocks()
})

const button = (text: string) =>
  [...document.querySelectorAll('button')].find((each) => each.textContent?.trim() === text) ?? expect.fail(text)

it('says that boundaries are keys, saves no rows unless asked for, and names what is missing', async () => {
  api.answers.set('savedClusters.save', () => ({ fileName: 'prod.dingo-cluster', bytes: Uint8Array.of(1), missing }))
  const download = vi.spyOn(HTMLAnchorElement.prototype, 'click').mockReturnValue()
  await runCommand('session.save')
  await flushPromises()
  expect(document.body.textContent).toContain('Hide the boundaries of regionsThey are keys of rows.')
  button('Save').click()
  await flushPromises()
  expect(api.calls).toEqual([{ procedure: 'savedClusters.save', input: { hideKeys: false, keysPerRegion: 0 } }])
  expect(download).toHaveBeenCalledOnce()
  expect(notice.value).toMatchObject({
    text: 'Store 20003 could not be read, so what it knows about its replicas is missing. The rows of 2 regions could not be read.',
  })
})

it('does not offer to save a cluster that is read from its stores alone', async () => {
  useSessionStore(api.pinia).view = remoteSession({ state: 'stores-alone' })
  await runCommand('session.save')
  await flushPromises()
  expect(document.body.textContent).not.toContain('Hide the boundaries')
})
