import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { RealDisk } from '#base/env/real'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { processEngineModule } from '#database/raw-engines/process/process-engine-module'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { needsUnix } from '#test/support/skip'
import { tryOperations } from '#tools/workbench/operations/try-operations'

const engineWith = (defect: string) => [
  process.execPath,
  join(import.meta.dirname, '../support/one-file-engine.mjs'),
  defect,
]

/** @returns whether the engine still has a key after the operations */
async function keepsKey(command: readonly string[], ...operations: readonly string[]): Promise<boolean> {
  const lines = ['# dingo-sandbox operations 1', "put default 'a' 'x'", ...operations, "get default 'a'"]
  const directory = await temporaryDirectory()
  try {
    const open = () => openModuleEngine(processEngineModule(command), { directory, disk: new RealDisk() })
    const failure = await tryOperations(parseOperations(lines.join('\n')), { open }, undefined, () => undefined)
    if (failure !== undefined) expect(failure.actual).toBe('nothing')
    return failure === undefined
  } finally {
    await rm(directory, { recursive: true })
  }
}

it('kills an executable, so that it cannot save anything', async () => {
  expect(await keepsKey(engineWith('saves only at its end'), 'reopen')).toBe(true)
  expect(await keepsKey(engineWith('saves only at its end'), 'kill')).toBe(false)
  expect(await keepsKey(engineWith(''), 'kill')).toBe(true)
})

it('also kills an engine that a script has started', needsUnix('sh'), async () => {
  const script = ['/bin/sh', '-c', '"$@"; true', 'sh']
  expect(await keepsKey([...script, ...engineWith('saves only at its end')], 'kill')).toBe(false)
})

it('asks an executable to compact only if it declares that it can', async () => {
  expect(await keepsKey(engineWith('compaction loses data'), 'compact')).toBe(false)
  expect(await keepsKey(engineWith('cannot compact'), 'compact')).toBe(true)
})

it('reads the choices of the settings that an executable lets the tests vary', async () => {
  const directory = await temporaryDirectory()
  try {
    const engine = await openModuleEngine(processEngineModule(engineWith('')), { directory, disk: new RealDisk() })
    await engine.close()
    expect(engine.declared.vary).toEqual({ blockBytes: ['64', '4096'] })
  } finally {
    await rm(directory, { recursive: true })
  }
})
