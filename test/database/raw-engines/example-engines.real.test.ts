import { execFile } from 'node:child_process'
import { copyFile, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { devNull } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { protocolFiles } from '#app/cli/engine/write-example'
import { RealClock } from '#base/env'
import { RealDisk } from '#base/env/real'
import { SeededRandom } from '#base/env/seeded-random'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import { processEngineModule } from '#database/raw-engines/process/process-engine-module'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { hasCapability, requireCapabilityOfAll, type Capability } from '#test/support/capabilities'
import { generateAllKinds } from '#tools/workbench/operations/generate-operations'
import { tryOperations } from '#tools/workbench/operations/try-operations'
import { temporaryDirectory } from './support/fixtures'

const run = promisify(execFile)
const bytes = (text: string) => new TextEncoder().encode(text)

interface Example {
  readonly file: string
  readonly protocol: string
  readonly needs: Capability
  /** Changes of the example, so that it prints while it starts and in each write, also without a line end. */
  readonly prints: ReadonlyArray<readonly [after: string, added: string]>
  /** Changes that make it describe a table of 2^32 + 1 bytes. */
  readonly describes: Example['prints']
  /** @returns the command that runs it */
  build(source: string, program: string): Promise<readonly string[]>
}

const examples: readonly Example[] = [
  {
    file: 'my-engine.py',
    protocol: 'protocol.py',
    needs: 'python',
    prints: [
      ['import zlib\n', 'print("start")\n'],
      ['def write(self, operations, sync):\n', '        os.write(1, b"write")\n'],
    ],
    describes: [['name="log"),\n', 'protocol.Part(protocol.TABLE, 2**32 + 1, "t", "default", 3, 0, 0, b"a", b"z"),\n']],
    build: async (source) => ['python3', source],
  },
  {
    file: 'my-engine.go',
    protocol: 'protocol.go',
    needs: 'go',
    prints: [
      ['import (\n', '"syscall"\n'],
      ['func main() { Serve(open) }\n', 'func init() { fmt.Println("start") }\n'],
      ['sync bool) error {\n', 'syscall.Write(1, []byte("write"))\n'],
    ],
    describes: [
      ['"persistent":           "yes",\n', '"describeFiles": "yes",\n'],
      [
        'return e.Flush() }\n',
        'func (e *engine) DescribeFiles() ([]Part, error) { return []Part{{TablePart, "t", "default", 3, 1<<32 + 1, 0, 0, []byte("a"), []byte("z")}}, nil }\n',
      ],
    ],
    build: async (source, program) => {
      const files = ['protocol.go', 'protocol_unix.go'].map((name) => join(dirname(source), name))
      await run('go', ['vet', source, ...files])
      await run('go', ['build', '-o', program, source, ...files])
      return [program]
    },
  },
  {
    file: 'my-engine.rs',
    protocol: 'protocol.rs',
    needs: 'rust',
    prints: [
      ['Result<(MyEngine, Capabilities)> {\n', 'println!("start");\n'],
      ['sync: bool) -> Result<()> {\n', 'print!("write");\n'],
    ],
    describes: [
      ['("persistent", "yes"),\n', '("describeFiles", "yes"),\n'],
      [
        'impl ParallelEngine for MyEngine {\n',
        'fn describe_files(&self) -> Result<Vec<protocol::Part>> { Ok(vec![protocol::Part::Table { family: "default".into(), name: "t".into(), level: 3, bytes: (1 << 32) + 1, smallest_key: b"a".into(), largest_key: b"z".into() }]) }\n',
      ],
    ],
    build: async (source, program) => {
      await run('rustc', ['--edition', '2021', '-D', 'warnings', source, '-o', program])
      return [program]
    },
  },
  {
    file: 'my-engine.cpp',
    protocol: 'protocol.hpp',
    needs: 'c++',
    prints: [
      ['using namespace protocol;\n', 'int printed = std::puts("start") + std::fflush(stdout);\n'],
      ['bool sync) override {\n', 'std::printf("write");\n'],
    ],
    describes: [
      ['{"persistent", "yes"},\n', '{"describeFiles", "yes"},\n'],
      [
        'Write({}, true); }\n',
        'std::vector<Part> DescribeFiles() override { return {{Part::kTable, (1ull << 32) + 1, "t", "default", 3, 0, 0, "a", "z"}}; }\n',
      ],
    ],
    build: async (source, program) => {
      await run('c++', ['-std=c++17', '-Wall', '-Wextra', '-Werror', source, '-o', program])
      return [program]
    },
  },
]

describe.each(examples)(
  'the example $file, printing to standard output',
  ({ file, protocol, needs, prints, describes, build }) => {
    requireCapabilityOfAll(needs)
    let root = ''
    let command: readonly string[] = []
    let directories = 0
    beforeAll(async () => {
      root = await temporaryDirectory()
      let source = await readFile(join('resources/engines', file), 'utf8')
      for (const [after, added] of [...prints, ...describes]) {
        expect(source).toContain(after)
        source = source.replace(after, after + added)
      }
      await writeFile(join(root, file), source)
      for (const name of protocolFiles(protocol)) await copyFile(join('resources/engines', name), join(root, name))
      if (await hasCapability(needs)) command = await build(join(root, file), join(root, 'my-engine'))
    }, 300_000)
    afterAll(() => rm(root, { recursive: true, force: true }))

    const emptyPlace = () => {
      directories += 1
      const directory = join(root, String(directories))
      const open = (columnFamilies: readonly string[] = []) =>
        openModuleEngine(processEngineModule(command), { directory, columnFamilies, disk: new RealDisk() })
      return { open, log: join(directory, 'data', 'log') }
    }
    const put = (key: string) => new RawWriteBatch().put(bytes(key), bytes(key))

    it('answers random operations as the model does', async () => {
      const drawn = generateAllKinds(new SeededRandom(1), {
        usesDisk: true,
        limits: rawEngineLimits,
        persistent: true,
        survivesProcessDeath: false,
      })
      const { open } = emptyPlace()
      expect(
        await tryOperations(drawn, { open: () => open(drawn.columnFamilies) }, new RealClock(), () => undefined),
      ).toBeUndefined()
    })

    it('describes its files', async () => {
      const engine = await emptyPlace().open()
      const { columnFamilies } = await engine.inspect().finally(() => engine.close())
      expect(columnFamilies.flatMap(({ files }) => files)).toMatchObject([
        { name: 't', level: 3, bytes: 2 ** 32 + 1, smallestKey: bytes('a'), largestKey: bytes('z') },
      ])
    })

    it('keeps whole batches if a power loss cuts the log, and refuses a log whose durable part is damaged', async () => {
      const { open, log } = emptyPlace()
      const engine = await open()
      await engine.write(put('durable'), { sync: true })
      await engine.write(put('half'))
      await engine.write(put('lost'))
      const written = await readFile(log)
      await engine.close()

      await writeFile(log, written)
      await truncate(log, written.lastIndexOf('half') + 2)
      const recovered = await open()
      expect(await recovered.getMany(['durable', 'half', 'lost'].map(bytes))).toEqual([
        bytes('durable'),
        undefined,
        undefined,
      ])
      await recovered.close()

      written.write('D', written.indexOf('durable'))
      await writeFile(log, written)
      await expect(open()).rejects.toThrow(/log is damaged at byte \d+/)
    })
  },
)

describe('the example in Go', () => {
  requireCapabilityOfAll('go')

  it('compiles for Windows', { timeout: 300_000 }, async () => {
    const files = ['my-engine.go', 'protocol.go', 'protocol_windows.go']
    const options = { cwd: 'resources/engines', env: { ...process.env, GOOS: 'windows' } }
    expect(await run('go', ['build', '-o', devNull, ...files], options)).toMatchObject({ stderr: '' })
  })
})
