// The types that the package exports. This file imports nothing, because the package has no other sources.

/** A kind of test. */
export type RunName =
  | 'differential'
  | 'conformance'
  | 'power-loss'
  | 'disk-faults'
  | 'corruption'
  | 'concurrency'
  | 'volume'
  | 'resources'

/** The options of both a test and a replay. */
interface CommonOptions {
  /** The settings that the engine gets when it opens. */
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** The files and folders that a module may read and change. With `['all']`, it has all your permissions. */
  readonly allow?: readonly string[] | undefined
  /** A signal that ends the test and its processes, such as the one that the test runner passes. */
  readonly signal?: AbortSignal | undefined
}

/** The options of a search for defects, as with `engine test`. */
export interface SearchOptions extends CommonOptions {
  /** The runs to start. Default: all. */
  readonly only?: readonly RunName[] | undefined
  /** The runs to leave out. */
  readonly skip?: readonly RunName[] | undefined
  /** The time for each run, in whole seconds. Default: 10 or 20, depending on the run. */
  readonly seconds?: number | undefined
  /** The seed from which each run counts upwards. Default: `DINGO_SANDBOX_FIRST_SEED`, or else a random one. */
  readonly firstSeed?: number | undefined
  /** The file system, which decides what a power loss can destroy. Default: `ext4`. */
  readonly fileSystem?: 'ext4' | 'strict' | undefined
  readonly replay?: undefined
}

/** The options of a replay, as with `engine replay`. */
export interface ReplayOptions extends CommonOptions {
  /** The text of an `.ops` file. */
  readonly replay: string
}

/**
 * Tests an engine in processes of its own. A search first replays the failures in `engine-failures/`, and saves new ones there.
 * @param engine the file URL or path of a module, or `exec:` and a command. Paths are relative to the working directory.
 * @returns the report, which names the first seed
 * @throws AssertionError with the report, if the engine has a defect, does not load, or could not be tested completely
 */
export function testEngine(engine: string | URL, options?: SearchOptions | ReplayOptions): Promise<string>
