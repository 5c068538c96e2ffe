/** Anything in the cluster that can be inspected. */
export type Entity =
  | { readonly kind: 'coordinator'; readonly nodeId: number }
  | { readonly kind: 'store'; readonly storeId: number }
  | { readonly kind: 'region'; readonly regionId: number }
  | { readonly kind: 'table'; readonly tableId: number }
  | { readonly kind: 'key'; readonly hex: string }
  | { readonly kind: 'entry'; readonly regionId: number; readonly storeId: number; readonly index: number }
  | { readonly kind: 'job'; readonly jobId: number }

/** Formats an entity for URLs, such as `region-80001` or `entry-80001-20001-7`. */
export function formatEntityParam(entity: Entity): string {
  switch (entity.kind) {
    case 'coordinator':
      return `coordinator-${entity.nodeId}`
    case 'store':
      return `store-${entity.storeId}`
    case 'region':
      return `region-${entity.regionId}`
    case 'table':
      return `table-${entity.tableId}`
    case 'key':
      return `key-${entity.hex}`
    case 'entry':
      return `entry-${entity.regionId}-${entity.storeId}-${entity.index}`
    case 'job':
      return `job-${entity.jobId}`
  }
}

/** Parses the result of {@link formatEntityParam}. Returns undefined if the text is invalid. */
export function parseEntityParam(param: string): Entity | undefined {
  const [, key] = /^key-((?:[0-9a-f]{2})*)$/.exec(param) ?? []
  if (key !== undefined) return { kind: 'key', hex: key }
  const [, kind, ...digits] = /^([a-z]+)-(\d{1,15})(?:-(\d{1,15})-(\d{1,15}))?$/.exec(param) ?? []
  const [first = 0, second, third] = digits.map((each) => (each === undefined ? undefined : Number(each)))
  if (kind === 'entry') {
    if (second === undefined || third === undefined) return undefined
    return { kind, regionId: first, storeId: second, index: third }
  }
  if (second !== undefined) return undefined
  switch (kind) {
    case 'coordinator':
      return { kind, nodeId: first }
    case 'store':
      return { kind, storeId: first }
    case 'region':
      return { kind, regionId: first }
    case 'table':
      return { kind, tableId: first }
    case 'job':
      return { kind, jobId: first }
    default:
      return undefined
  }
}

/** Returns the route of the screen that shows an entity. */
export function entityAddress(entity: Entity): string {
  switch (entity.kind) {
    case 'coordinator':
      return `/live?inspect=${formatEntityParam(entity)}`
    case 'store':
      return `/stores?store=${entity.storeId}`
    case 'region':
      return `/regions/${entity.regionId}`
    case 'table':
      return `/data/${entity.tableId}`
    case 'key':
      return `/data?key=${entity.hex}`
    case 'entry':
      return `/regions/${entity.regionId}?store=${entity.storeId}&entry=${entity.index}`
    case 'job':
      return `/live?inspect=${formatEntityParam(entity)}`
  }
}
