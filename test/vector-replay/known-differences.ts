const inBoth = (...names: readonly string[]) => names.flatMap((name) => [`hnsw-${name}`, `flat-${name}`])

/** The names of recorded calls that get another answer on purpose, by reason. docs/reference/differences-from-dingodb.md explains the reasons. */
export const knownDifferences: Readonly<Record<string, readonly string[]>> = {
  'a refused vector is not stored': [
    ...inBoth('odd-add-wrong-dimension-field', 'odd-add-without-dimension-field'),
    ...inBoth('odd-query-after-bad-dimension-field', 'odd-count-after-bad-dimension-field'),
    ...inBoth('odd-region-metrics-after-bad-dimension-field'),
    'flat-odd-add-duplicate-ids',
    'flat-odd-query-after-duplicate-ids',
    'flat-odd-count-after-duplicate-ids',
    'flat-odd-count-after-expiry',
    'flat-odd-scan-after-expiry',
  ],
  'a missing id does not stop VectorDelete': [
    'hnsw-odd-search-after-delete-missing-first',
    'hnsw-odd-region-metrics-after-delete-missing-first',
    'hnsw-odd-post-filter-after-delete-missing-first',
    'hnsw-odd-search-after-delete-same-id-twice',
  ],
  'searches do not find expired vectors': inBoth('odd-search-after-expiry', 'odd-search-after-expiry-with-data'),
  'an id filter does not rely on is_sorted': inBoth('search-id-filter-is-sorted-but-not'),
  'equal distances are ordered by id': [
    'hnsw-search-after-add-again',
    'flat-search-ties-top-5',
    'flat-search-ties-top-3',
    ...inBoth('cosine-search-zero-vector-top-3', 'inner-product-search-zero-vector-top-3'),
    ...['cosine', 'inner-product'].flatMap((metric) => [`flat-${metric}-search`, `flat-${metric}-search-zero-vector`]),
  ],
  'a post-filter sees all vectors': inBoth('search-scalar-post-11th'),
  'there is no index': [
    ...inBoth('search-empty-index-bruteforce'),
    'bruteforce-index-region-metrics',
    'hnsw-region-metrics-after-delete',
    'hnsw-region-metrics-after-adding-deleted',
  ],
  'there is no table filter': inBoth('search-table-filter-no-coprocessor'),
}
