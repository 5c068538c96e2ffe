/** A request, a response, or a frame of a stream. */
export interface LocalMessage {
  /** Addresses, or the name of a client. */
  readonly from: string
  readonly to: string
  /** The full name of the method, such as `dingodb.pb.store.StoreService/KvGet`. */
  readonly method: string
  /** Empty for an error, and when a stream opens or closes. */
  readonly bytes: Uint8Array
  readonly isResponse?: boolean
  /** The same object for a request and its response. Frames of a stream have none. */
  readonly call?: object
}
