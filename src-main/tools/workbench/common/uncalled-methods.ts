/** The part of a `TestedEngineView` that decides which calls the runs make. */
interface CalledEngine {
  readonly unusedMethods?: readonly string[] | undefined
  readonly basic?: object | undefined
  readonly missingMethods: readonly string[]
  readonly declared: { readonly syncWrites?: boolean | undefined }
  readonly supports: { readonly nativeDeleteRange: boolean }
}

/** Returns the calls that no run makes on an engine, and about which a verdict therefore says nothing. */
export function uncalledMethods({
  unusedMethods = [],
  missingMethods,
  declared,
  supports,
  basic,
}: CalledEngine): readonly string[] {
  // The verdict names its missing steps instead.
  if (basic !== undefined) return []
  return [
    ...unusedMethods,
    // An engine can have these under another name, and an executable can have them without declaring them.
    ...missingMethods,
    ...(declared.syncWrites === false ? ['write(sync)'] : []),
    ...(supports.nativeDeleteRange ? [] : ['write(delete-range)']),
  ]
}
