import { name, version } from '../../../package.json'

export const program = {
  /** Shown to users. */
  title: 'DingoDB Store Sandbox',
  /** The name for folders and command lines. */
  name,
  version,
} as const

/** `headless` serves a browser, `browser` runs in one of its tabs. */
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
