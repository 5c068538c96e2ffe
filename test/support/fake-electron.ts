/** A fake of `electron`, which exists only in its own program. Tests replace what they need with `vi.spyOn`. */
export const shell = {
  openExternal: () => Promise.resolve(),
  openPath: () => Promise.resolve(''),
  showItemInFolder: () => undefined,
}
export const app = { getApplicationNameForProtocol: () => '' }
export const dialog = { showOpenDialog: () => Promise.resolve({ canceled: true, filePaths: [] }) }
export const clipboard = {}
