import { defineStore, getActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { createApp } from 'vue'
import { FakeApi } from './fake-api'

const useStore = defineStore('late-action', () => ({ act: () => undefined }))
let lateAction: () => void

function startApp() {
  const api = new FakeApi()
  createApp({}).use(api.plugin())
  return api.pinia
}

it('makes the stores of a new app the active ones', () => {
  expect(startApp()).toBe(getActivePinia())
  lateAction = useStore().act
})

it('keeps them active when an action of the test before runs late', async () => {
  const pinia = startApp()
  await new Promise<void>((resolve) => {
    setImmediate(() => {
      lateAction()
      resolve()
    })
  })
  expect(getActivePinia() === pinia).toBe(true)
})
