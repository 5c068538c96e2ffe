import type { Finding } from './finding'

/** The window needs these on every screen: for the sidebar, for names, and for a pause. */
const OF_WINDOW =
  /^(?:events|session|system|connections|tracing)\.|^(?:inspection\.(?:overview|lastComparison|liveLog)|tables\.(?:tree|jobs)|keyspace\.rowText|lessons\.progress|regions\.change)$/

/** The queries that each part may make while it is open. */
const queriesOf: Readonly<Record<string, RegExp>> = {
  learn: /^lessons\./,
  live: /^(?:inspection\.(?:events|storeContents)|keyspace\.(?:line|resolve)|regions\.knownRanges|tables\.detail|scheduling\.)/,
  overview: /^(?:inspection\.(?:remoteOverview|compare|lastHour|metrics)|scheduling\.)/,
  data: /^(?:keyspace\.(?!find)|inspection\.locate|tables\.)/,
  regions: /^(?:inspection\.(?:region|raftLog|compare|events)|keyspace\.countRows|scheduling\.|regions\.)/,
  stores: /^(?:inspection\.(?:engine|events|store(?:Server|Records|Commands))|keyspace\.line|tables\.detail)/,
  metrics: /^(?:inspection\.(?:metrics|heat|events)|scheduling\.)/,
  lab: /^(?:lab\.|lessons\.list)/,
  // The last hour of a remote cluster is recorded on every screen.
  remote: /^(?:inspection\.lastHour|tables\.completeness)$/,
  panel: /^(?:inspection\.events|regions\.)/,
  search: /^(?:keyspace\.(?:find|value)|lessons\.list)/,
  dialog: /^(?:keyspace\.(?:resolve|encodeRow)|tables\.)/,
}

/** Returns a finding if none of the open parts needs a query. */
export function queryOfClosedPart(path: string, openParts: readonly string[]): Finding | undefined {
  if (OF_WINDOW.test(path) || openParts.some((part) => queriesOf[part]?.test(path))) return undefined
  return {
    rule: `A closed part calls ${path}`,
    detail: `Open: ${openParts.join(', ')}. If one of these needs it, add it to closed-parts.ts.`,
  }
}
