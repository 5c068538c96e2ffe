interface OperationBase<Input> {
  /** The client's name, for display only. */
  readonly client: string
  readonly input: Input
  /** A time or an event number. Operations that touch at the same position count as concurrent. */
  readonly calledAt: number
}

export interface CompletedOperation<Input, Output> extends OperationBase<Input> {
  readonly outcome: 'known'
  readonly output: Output
  /** When the operation returned, which is not before `calledAt`. */
  readonly returnedAt: number
}

/** An operation whose outcome is unknown. It may take effect at any time after its call, or never. */
export interface OpenOperation<Input> extends OperationBase<Input> {
  readonly outcome: 'unknown'
}

/** Leave out operations that certainly had no effect and read nothing. */
export type ClientOperation<Input, Output> = CompletedOperation<Input, Output> | OpenOperation<Input>
