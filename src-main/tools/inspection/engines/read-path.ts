import type { NodeInspection } from '#database/client/inspection-client'
import type { ReadOutcome, ReadWay } from '#database/model/raw-engine-work'
import type { ReadPathView } from './common/read-path-table'

/** Asks a store for the path of a traced get in its raw engine. @throws the errors of the client */
export async function readReadPath(node: NodeInspection, traceId: string): Promise<ReadPathView> {
  const { engine, way, places, pointReadBlocks, seekBlocks, hasChanged } = await node.readPath(traceId)
  return {
    engine,
    way: way as ReadWay | undefined,
    places: places.map(({ file, level, pointRead, seek, block }) => ({
      ...(file !== undefined && { file }),
      level,
      ...(pointRead !== undefined && { pointRead: pointRead as ReadOutcome }),
      seek: seek as ReadOutcome,
      ...(block && { block: { number: block.number, count: block.count, offset: block.offset, bytes: block.bytes } }),
    })),
    pointReadBlocks,
    seekBlocks,
    hasChanged,
  }
}
