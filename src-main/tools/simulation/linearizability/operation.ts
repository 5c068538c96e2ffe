interface OperationBase<Input> {
  /** For display only. */
  readonly client: string
  readonly input: Input
  /** A time or an event number. Operations that touch at the same position count as concurrent. */
  readonly calledAt: number
}

export interface CompletedOperation<Input, Output> extends OperationBase<Input> {
  readonly outcome: 'known'
  readonly output: Output
  /** Not before `calledAt`. */
  readonly returnedAt: number
}

/** It may take effect at any time after its call, or never. */
export interface OpenOperation<Input> extends OperationBase<Input> {
  readonly outcome: 'unknown'
}

/** Leave out operations that certainly had no effect and read nothing. */
export type ClientOperation<Input, Output> = CompletedOperation<Input, Output> | OpenOperation<Input>
