/** Whether the failures of this run happen in a process under strace, to which no debugger can attach. */
export const failsUnderStrace = (
  run: string | undefined,
  engine: { readonly usesDisk: boolean } | undefined,
): boolean => run === 'disk-faults' && engine?.usesDisk === false
