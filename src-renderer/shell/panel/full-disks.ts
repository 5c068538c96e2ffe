import type { StoreView } from '../../../src-main/inspection/overview'
import { LOW_SPACE_BYTES } from '../../../src-main/shared/verdict'

export interface FullDisk {
  readonly storeId: number
  readonly name: string
  readonly freeBytes: number
  readonly totalBytes: number
}

/** The stores with little free space. Those that report no sizes are left out. */
export function fullDisks(stores: readonly StoreView[]): readonly FullDisk[] {
  return stores.flatMap(({ storeId, name, freeBytes, totalBytes }) =>
    freeBytes === undefined || totalBytes === undefined || freeBytes >= LOW_SPACE_BYTES
      ? []
      : [{ storeId, name, freeBytes, totalBytes }],
  )
}
