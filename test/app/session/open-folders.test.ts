import { expect, it } from 'vitest'
import { SavedClusters } from '#app/session/saved-clusters'
import { procedures } from '#test/support/screen-calls'
import { accessTo, dingoFolders } from '#test/tools/folders/support'
import { SessionWorld } from './session-world'

const fixtures = await dingoFolders('store-stopped')

it.each([false, true])('closes folders whose file is removed, and says so (own cluster: %s)', async (hasOwn) => {
  const world = new SessionWorld()
  const { session, cluster } = world
  if (hasOwn) await world.open('/w').then(() => world.until('running'))
  const files = new Map([...fixtures].map(([path, bytes]) => [`/${path}`, bytes]))
  const { clock, random } = cluster.env
  await new SavedClusters({ clock, random, session, folderAccess: accessTo(files) }).openFolders(['/store-stopped'])
  const { inspection } = procedures(session.requireShown())
  const [store] = await session.requireShown().client.inspection.stores()
  const read = () => inspection.storeServer({ storeId: store!.id })
  await read()

  const removed = [...files.keys()].find((path) => /db.*\.sst$/.test(path))!
  files.delete(removed)
  await cluster.clock.advance(2_000)
  const error = { code: 'FOLDER_CHANGED', message: expect.stringContaining(removed) as string }
  await expect(read()).rejects.toMatchObject(error)
  expect(session.view.remote).toBeUndefined()
  expect(hasOwn ? session.view.warnings[0]?.warning : session.view.error).toMatchObject(error)
})
