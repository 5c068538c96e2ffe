import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { needs } from '../support/capabilities'
import { nightly } from '../support/thorough'
import { defects } from './engines/defects.mjs'
import { reportedDefects } from './engines/reported-defects.mjs'
import { thresholdDefects } from './engines/threshold-defects.mjs'

const here = import.meta.dirname

// Most refactorings break one of the patches, and only `npm run suite -- planted` uses them.
it('has defects that fit the present code of the program', { ...(await needs('git')), ...nightly }, () => {
  const patches = readdirSync(join(here, 'cluster')).map((file) => join(here, 'cluster', file))
  for (const patch of patches)
    expect(() => execFileSync('git', ['apply', '--check', '-C1', patch]), patch).not.toThrow()
})

it('has defects that fit their storage engines', () => {
  for (const [file, name, edits] of [...defects, ...reportedDefects, ...thresholdDefects]) {
    const code = readFileSync(join(here, 'engines', file), 'utf8')
    for (const [before] of edits) expect(code.split(before), `${name}: ${before}`).toHaveLength(2)
  }
})
