/** Why a file cannot be read or written. */
export const en = {
  interrupted: 'The command was interrupted.',
  downloadFailed: 'Cannot write a temporary copy of the file to {folder}. Make room there, and save the file again.',
  emptyPath: 'The path of the file to write is empty. Name a file.',
  notAnOutput:
    'Cannot write {path}: it was not passed to this program as an output. Name a file, or use standard output.',
  fileFailed: 'Cannot {action}: {reason}.',
  writeFile: 'write {path}',
  writeTemporary: 'write a temporary file in {path}, which an export to a pipe needs',
  noSuchFile: 'there is no such file or folder',
  outputInFolder: 'The file {path} would be in the folder {folder}.',
  outputElsewhere: 'Folders are never changed, so save it elsewhere.',
} as const
