/** Errors about files, folders and ports of this machine. */
export const en = {
  failed: 'The disk operation "{operation}" on {path} failed: {reason}.',
  systemReports: 'the operating system reports "{words}"',
  DISK_NOT_FOUND: 'no such file or directory',
  DISK_ALREADY_EXISTS: 'the file or directory already exists',
  DISK_FULL: 'no space left',
  DISK_OPEN_FILE_LIMIT: 'the limit of open files is reached',
  DISK_IO: 'the device reports an error',
  DISK_CLOSED: 'the handle is closed',
  DISK_LOCKED: 'the directory is in use by another holder',

  inUse: 'The directory is in use by {holder}.',

  usedByTab: 'Another tab uses the data that this browser keeps for the page.',
  nothingKept:
    'This browser keeps no data for the page. The window may be private, or the address may not begin with https.',
  damagedData: 'The data that this browser keeps for the page is damaged at byte {position}. Nothing was changed.',
  damagedPreferences:
    '{path} is damaged, so the theme, the language and the finished lessons were reset. The file is replaced when you next change a setting.',
  newerData: 'A newer version of the page wrote the data that this browser keeps. Nothing was changed.',
  missingFile: 'The browser cannot load a part of the page. There may be a newer version, or no connection.',
  browserReports: 'the browser reports "{words}"',

  noOwnAddress: '{host} is not an address of this machine.',
  notAllowed: 'This account may not listen on {address}.',
  nothingLeft: 'Cannot listen on {address}: no file descriptors or memory are left ({code}).',
  addressTaken: 'The address {address} is taken.',

  /** What to do. */
  checkPermissions: 'Check the permissions, or choose another folder.',
  writableDisk: 'Choose a folder on a writable disk.',
  stopHolder: 'Stop that program first. If it no longer runs, delete {file}.',
  otherAddress: 'Use another one.',
  higherPort: 'Use a port from 1024.',
  freePort: 'End the program that listens there, and try again.',
  otherPort: 'Choose another port.',
  reloadPage: 'Reload the page, but only when you are online. A reload deletes a temporary cluster.',
} as const
