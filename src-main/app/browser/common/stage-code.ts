/** A piece of a line of code, with its colour. */
export type CodeToken = readonly [text: string, kind?: 'keyword' | 'comment']

/** The function that does the work of a stage. */
export interface StageCode {
  /** The path in the repository, such as `src-main/database/store/storage.ts`. That of an added Engine is absolute. */
  readonly file: string
  /** The name of the function, prefixed with its class if it is a method. */
  readonly name: string
  /** The 1-based line number in the file at which `lines` begin. */
  readonly first: number
  /** The lines of the function and of its docstring, without markers. */
  readonly lines: ReadonlyArray<readonly CodeToken[]>
  /** The 1-based number of the marked line in the file. */
  readonly line: number
}

/** The code for each word after `// @stage` in the sources: a stage, or `STAGE:CASE`. See docs/contributing/tracing.md. */
export type StageCodes = Readonly<Record<string, StageCode>>
