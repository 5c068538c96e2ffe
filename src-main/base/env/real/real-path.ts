import { realpath } from 'node:fs/promises'

/** A path of the system without links. Undefined if there is no such file. */
export const pathWithoutLinks = (path: string): Promise<string | undefined> => realpath(path).catch(() => undefined)
