import type { MessageInitShape } from '@bufbuild/protobuf'
import type { VersionInfoSchema } from '#proto/dingodb/common_pb'

/** Releases of DingoDB, oldest first. The last is the main branch at 246ef45d, whose newest tag is still v4.0.0. */
export const releases = ['0.7.0', '0.8.0', '0.9.0', '1.0.0', '3.0.0', '3.1.0', '4.0.0', 'main-2026-09'] as const
export type Release = (typeof releases)[number]

/** The release of a fake for which a test names none. FAKE_DINGODB selects an older one for a whole run. */
export const defaultRelease: Release = releases.find((each) => each === process.env['FAKE_DINGODB']) ?? 'main-2026-09'

export const isBefore = (release: Release, other: Release): boolean =>
  releases.indexOf(release) < releases.indexOf(other)

/** The source has a constant for it, which is seldom changed. */
const majorVersionOf = (release: Release): string =>
  isBefore(release, '0.9.0') ? `v${release}` : isBefore(release, '3.0.0') ? 'v0.9.0' : 'v3.0.0'

/** @param commits since the release */
export function versionInfoOf(release: Release, commits = 0): MessageInitShape<typeof VersionInfoSchema> {
  const tag = release === 'main-2026-09' ? 'v4.0.0' : `v${release}`
  return {
    gitTagName: tag,
    gitCommitHash: commits === 0 ? tag : `${tag}-${commits}-gabc1234`,
    majorVersion: majorVersionOf(release),
    // Personal data, which clients must not show.
    gitCommitUser: 'A Developer',
    gitCommitMail: 'developer@example.com',
    gitCommitTime: '2026-01-15',
    minorVersion: '0',
    dingoBuildType: 'Release',
    dingoContribBuildType: 'Release',
  }
}

/** Methods that came with later releases. */
const addedIn: ReadonlyArray<readonly [Release, readonly string[]]> = [
  ['1.0.0', ['CreateIds', 'DumpRegion']],
  ['3.0.0', ['GetJobList', 'CleanJobList', 'GetStoreOwnMetrics', 'BalanceRegion', 'ControlConfig']],
  ['3.0.0', ['RegisterBackupStatus', 'RegisterRestoreStatus']],
  ['3.1.0', ['DumpRegionMemoryLock']],
]

export const hasMethod = (release: Release, name: string): boolean =>
  !addedIn.some(([since, names]) => isBefore(release, since) && names.includes(name))
