import { name, version } from '../../../package.json'

/** The build defines it; see app/launcher/built-commit.mjs. */
declare const BUILT_COMMIT: string | null | undefined

/** The name and version of this program. */
export const program = {
  /** The name that users see. */
  title: 'DingoDB Store Sandbox',
  /** The name for folders and command lines. */
  name,
  version,
  /** The version, with the commit of the build if that is known. */
  build: typeof BUILT_COMMIT === 'string' ? `${version} (commit ${BUILT_COMMIT})` : version,
} as const

/** The way the program runs: in an Electron window, `headless` as a server for a browser, or inside a `browser` tab. */
export type HostKind = 'electron' | 'headless' | 'browser'

/** The versions of the runtime, for bug reports. A part that is missing is null. */
export interface RuntimeVersions {
  readonly electron: string | null
  readonly chromium: string | null
  readonly node: string
  readonly v8: string
}

export interface RuntimeDescription {
  readonly versions: RuntimeVersions
  /** Node's `process.platform`: `linux`, `darwin`, `win32`. */
  readonly operatingSystem: string
  /** Node's `process.arch`: `x64`, `arm64`. */
  readonly architecture: string
  /** The command with which the user has started the program, such as `npx .`. */
  readonly command?: string
}

export function describeRuntime(): RuntimeDescription {
  const {
    electron = null,
    chrome = null,
    node,
    v8,
  } = process.versions as NodeJS.ProcessVersions & {
    electron?: string
    chrome?: string
  }
  return {
    versions: { electron, chromium: chrome, node, v8 },
    operatingSystem: process.platform,
    architecture: process.arch,
  }
}
