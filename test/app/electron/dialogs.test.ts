import { homedir } from 'node:os'
import { dialog } from 'electron'
import { expect, it, vi } from 'vitest'
import { chooseDirectory, chooseEngine } from '#app/electron/dialogs'

it('begins a file dialog where the last file was chosen', async () => {
  const show = vi.spyOn(dialog, 'showOpenDialog')
  const choose = (path: string) => show.mockResolvedValueOnce({ canceled: false, filePaths: [path] })
  choose('/home/me/engines/mine.mjs')
  expect(await chooseEngine(undefined, 'en')).toEqual({ module: '/home/me/engines/mine.mjs' })
  expect(show).toHaveBeenLastCalledWith(expect.objectContaining({ defaultPath: homedir() }))
  expect(await chooseDirectory(undefined, 'en')).toBeUndefined()
  expect(show).toHaveBeenLastCalledWith(expect.objectContaining({ defaultPath: '/home/me/engines' }))
})
