// The field numbers of raft.proto, which the handwritten encoder and decoder of commands share.

/** The fields of RaftCmdRequest. */
export const CommandField = { header: 1, requests: 2 } as const

/** The fields of RequestHeader. */
export const HeaderField = { regionId: 1, epoch: 2 } as const

/** The fields of RegionEpoch. */
export const EpochField = { confVersion: 1, version: 2 } as const

/** The fields of Request. Those from 1000 on are its possible bodies. */
export const RequestField = {
  type: 1,
  ts: 2,
  ttl: 3,
  /** The wall time for expiry checks. It is not in raft.proto: DingoDB's stores ignore it and use their clocks. */
  decidedAt: 100,
  put: 1000,
  putIfAbsent: 1001,
  deleteRange: 1002,
  deleteBatch: 1003,
  compareAndSet: 1005,
  txn: 4000,
} as const

/** The fields of the bodies, such as PutRequest. All have the first two. */
export const BodyField = {
  columnFamily: 1,
  /** The request's entries, ranges or keys. */
  content: 2,
  putIfAbsentIsAtomic: 3,
  compareAndSetExpected: 3,
  compareAndSetIsAtomic: 4,
} as const

/** The two nested fields that lead from a TxnRaftRequest to its deletes, which have the layout of a DeleteBatchRequest. */
export const TxnField = { multiCfPutAndDelete: 4000, deletesWithCf: 2 } as const
