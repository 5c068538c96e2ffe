import { pathToFileURL } from 'node:url'
import { app, shell } from 'electron'

/** The address at which Visual Studio Code opens a line of a file. @param path absolute @param line from 1 */
export const codeAddress = (path: string, line: number): string =>
  `vscode://file${pathToFileURL(path).pathname}:${String(line)}`

/** Opens a file of the user's code, in an editor if there is one. @param path never from a page */
export async function openCode(path: string, line: number): Promise<void> {
  const address = codeAddress(path, line)
  if (app.getApplicationNameForProtocol(address) !== '') await shell.openExternal(address)
  // Windows would run it.
  else if (process.platform === 'win32' || (await shell.openPath(path)) !== '') shell.showItemInFolder(path)
}
