/** The command that builds an executable, by file extension. */
export const raftCompilers: Readonly<Record<string, (file: string, executable: string) => readonly string[]>> = {
  '.go': (file, executable) => ['go', 'build', '-o', executable, file],
  '.rs': (file, executable) => ['rustc', '-O', '--crate-name=raft', '-o', executable, file],
}
