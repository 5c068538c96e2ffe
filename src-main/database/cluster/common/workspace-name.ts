/** Windows reserves these for devices, with any ending. */
const deviceName = /^(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$)/i

/** Allowed in the names of folders on every system. */
export const isWorkspaceName = (name: string): boolean =>
  !deviceName.test(name) && /^(?![ .])[^\\/:*?"<>|\p{Cc}]{1,64}(?<![ .])$/u.test(name)
