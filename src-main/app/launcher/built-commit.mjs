import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** `git archive` puts its commit here; see .gitattributes. npm installs such an archive for a URL of GitHub. */
const ARCHIVED_COMMIT = '$Format:%H$'

/**
 * Returns the commit of the sources in a folder, for `--version`, or undefined if it is unknown.
 * @param {string} directory
 * @param {readonly string[]} inputs the files and folders that go into a build. If they differ from the commit, the result says so
 */
export function builtCommit(directory, inputs) {
  if (/^[0-9a-f]+$/.test(ARCHIVED_COMMIT)) return ARCHIVED_COMMIT.slice(0, 9)
  // Without this check, git would name the commit of a project that contains the folder.
  if (!existsSync(join(directory, '.git'))) return undefined
  const git = (/** @type {readonly string[]} */ ...args) =>
    spawnSync('git', ['--no-optional-locks', '--git-dir=.git', ...args], { cwd: directory, encoding: 'utf8' })
  const head = git('rev-parse', '--short=9', 'HEAD')
  const changes = git('status', '--porcelain', '--untracked-files=normal', '--', ...inputs)
  if (head.status !== 0 || changes.status !== 0) return undefined
  return head.stdout.trim() + (changes.stdout === '' ? '' : ', modified')
}
