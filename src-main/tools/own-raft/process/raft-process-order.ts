import type { RaftJobOrder } from '../serve-raft-job'

/** Methods of the default class of another module, which replace the user's. The course has written them for the learner. */
export interface BorrowedMethods {
  readonly code: string
  readonly methods: readonly string[]
}

/** The first line of the input of `raft-process.cjs`. */
export interface RaftProcessOrder extends RaftJobOrder {
  /** The absolute path of the user's module. */
  readonly module: string
  readonly borrowed?: BorrowedMethods | undefined
}
