// The sources that the screens can show. Each opens in a program of its own, and says which rows it has.
import { readdirSync } from 'node:fs'
import type { Machine } from '#app/session/machine'
import type { Random } from '#base/env'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { accessTo, readArchive } from '#test/tools/folders/memory-folders'
import type { ClusterKind } from '#tools/inspection/common/cluster-kind'
import type { ServedProgram } from '../random-user/served-program'

/** A text that one row shows, by the name of its table. */
export type KnownRows = Readonly<Record<string, string>>

export interface Source {
  readonly name: string
  /** The only screen to visit, if the source differs from another one only there. */
  readonly only?: string
  /** @param parts are the program's own parts, which the source may replace */
  readonly open: (program: ServedProgram, parts: SourceParts, random: Random) => Promise<KnownRows>
}

/** The parts of the machine that a source provides. */
export interface SourceParts {
  readonly files: Map<string, Uint8Array>
  dingoDB?: FakeDingoDB
}

/** Returns the parts of a machine through which the program reaches the sources. */
export const machinePartsOf = (parts: SourceParts, { rpc }: Machine): Partial<Machine> => ({
  folderAccess: accessTo(parts.files),
  rpc: { ...rpc, createChannels: (options) => parts.dingoDB?.channels() ?? rpc.createChannels(options) },
})

async function createTables({ api, clock }: ServedProgram): Promise<KnownRows> {
  const tableOf = async (job: Promise<{ jobId: string }>) => {
    const { jobId } = await job
    for (;;) {
      const found = (await api.tables.jobs()).find((each) => each.jobId === jobId && each.state === 'done')
      if (found?.tableId !== undefined) return found.tableId
      await clock.sleep(100)
    }
  }
  for (const [name, namespace, value] of [
    ['people', 'r', 'Lovelace'],
    ['accounts', 'x', 'Babbage'],
  ] as const) {
    const tableId = await tableOf(api.tables.create({ name, namespace }))
    await api.keyspace.put({ key: { kind: 'table', tableId, text: 'ada' }, value: new TextEncoder().encode(value) })
  }
  const tableId = await tableOf(api.vectors.create({ name: 'fruit', dimension: 2, metric: 'l2' }))
  await api.vectors.put({ tableId, id: 1n, values: [1, 2], scalars: { name: 'lemon' }, replaces: false })
  // The stores report their sizes with their heartbeats.
  await clock.sleep(15_000)
  return { people: 'Lovelace', accounts: 'Babbage', fruit: 'lemon' }
}

async function connect({ sandbox }: ServedProgram, coordinators: readonly string[]): Promise<void> {
  const unset = { sshHost: undefined, secretFile: undefined, timeoutMs: undefined, timeZone: undefined }
  const settings = { name: 'Far', colour: 'red', coordinators, addressRules: [], ...unset } as const
  await sandbox.connections.open((await sandbox.connections.save(settings, undefined)).connectionId, false)
}

async function connectToDingoDB(program: ServedProgram, parts: SourceParts): Promise<KnownRows> {
  await program.sandbox.session.close()
  parts.dingoDB = await FakeDingoDB.open({ clock: program.clock, withVectors: true })
  await connect(
    program,
    parts.dingoDB.coordinators.map(({ address }) => address),
  )
  return DINGODB_ROWS
}

async function save({ api, sandbox }: ServedProgram, rows: KnownRows): Promise<KnownRows> {
  const { bytes } = await api.savedClusters.save({ keysPerRegion: 10, hideKeys: false })
  await sandbox.savedClusters.open(bytes)
  return rows
}

async function openFolders(
  { sandbox }: ServedProgram,
  { files }: SourceParts,
  folders: ReadonlyMap<string, Map<string, Uint8Array>>,
  paths: readonly string[],
) {
  for (const [folder, archive] of folders) for (const [path, bytes] of archive) files.set(`${folder}/${path}`, bytes)
  await sandbox.savedClusters.openFolders(paths)
}

/** Shows the last moment of the Lab's run on the other screens. */
async function lookInside({ api, sandbox }: ServedProgram, opening: Promise<unknown>): Promise<void> {
  await opening
  await new Promise<void>((resolve) => {
    const check = () => sandbox.lab.view.run?.branches[0]?.state === 'done' && resolve()
    sandbox.lab.onChange(check)
    check()
  })
  const { name = '', lastEvent = 0 } = sandbox.lab.view.run?.branches[0] ?? {}
  await api.lab.look({ position: { branch: name, event: lastEvent } })
}

// A simulated clock would not wait while the program loads this code.
await Promise.all([import('#tools/folders/open-folders'), import('#tools/inspection/comparison/check-folder-read')])

const DINGODB_ROWS: KnownRows = { PLAIN_LSM: '1 one 1.5', ORDERS: 'paris' }
const workspace = await readArchive('test/formats/132e81b40.tar.gz')
const dingoFolders = new Map<string, Map<string, Uint8Array>>()
for (const name of ['store-stopped', 'coordinator'])
  dingoFolders.set(`/${name}`, await readArchive(`test/dingodb/stopped/${name}.tar.gz`))

const labRun = (seed: number) => `dingo-lab 1
seed ${seed}
cluster 1+3
@0/3000ms table people
@0/3000ms transactional-table accounts
@0/6000ms put people/ada Lovelace
@0/6000ms append Babbage to accounts/ada and accounts/bob
@0/20000ms get people/ada
`

/** The sources of each kind. A new kind does not compile until it has one. */
export const sources: Readonly<Record<ClusterKind, readonly Source[]>> = {
  local: [{ name: 'a local cluster', open: createTables }],
  remote: [
    {
      name: 'a remote cluster of this program',
      async open(program) {
        const rows = await createTables(program)
        // The nodes keep running when the session closes.
        program.host.close = () => Promise.resolve()
        await program.sandbox.session.close()
        await connect(program, program.host.addresses().coordinators)
        return rows
      },
    },
    { name: 'a remote DingoDB', open: connectToDingoDB },
  ],
  saved: [
    {
      name: 'a saved cluster of this program',
      open: async (program) => {
        // The file has no vectors.
        const tables = Object.entries(await createTables(program))
        return save(program, Object.fromEntries(tables.filter(([name]) => name !== 'fruit')))
      },
    },
    { name: 'a saved DingoDB', open: async (program, parts) => save(program, await connectToDingoDB(program, parts)) },
  ],
  folders: [
    {
      name: 'the folders of this program',
      async open(program, parts) {
        await openFolders(program, parts, new Map([['/old', workspace]]), ['/old/clean'])
        return { people: 'Ada', plain: 'value-101', accounts: '70' }
      },
    },
    {
      name: 'the folders of a DingoDB',
      async open(program, parts) {
        await openFolders(program, parts, dingoFolders, [...dingoFolders.keys()])
        return { ORDERS: 'name-1' }
      },
    },
  ],
  lab: [
    {
      name: 'a run of the Lab',
      async open(program, _parts, random) {
        await lookInside(program, program.api.lab.open({ text: labRun(random.integer(1, 1_000)) }))
        return { people: 'Lovelace', accounts: 'Babbage' }
      },
    },
    {
      name: 'an example of the Lab',
      only: 'data',
      async open(program, _parts, random) {
        const file = random.pick(readdirSync('resources/lab'))
        await lookInside(program, program.api.lab.openExample({ exampleId: file.replace('.lab', '') }))
        // The power cut loses the row ada.
        return { people: file.startsWith('1-') ? 'Knuth' : 'ada' }
      },
    },
  ],
}
