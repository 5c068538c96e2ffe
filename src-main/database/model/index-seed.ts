import type { HnswDefinition, VectorIndexDefinition } from './vector-index'

/** The parts of a definition that decide, with the seed and the vectors, which graph HNSW builds. */
export interface GraphShape extends Pick<VectorIndexDefinition, 'metric' | 'dimension'> {
  readonly hnsw: Pick<HnswDefinition, 'nlinks' | 'efConstruction'>
}

/** Gives all indexes of one shape the same seed, so that they build the same graph from the same vectors. */
export interface IndexSeed {
  readonly shape: GraphShape
  readonly seed: number
}

export function hasGraphShape(index: VectorIndexDefinition, { metric, dimension, hnsw }: GraphShape): boolean {
  const hasSameLinks = index.hnsw?.nlinks === hnsw.nlinks && index.hnsw.efConstruction === hnsw.efConstruction
  return index.metric === metric && index.dimension === dimension && hasSameLinks
}
