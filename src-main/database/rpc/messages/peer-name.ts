/**
 * Extracts `host:port` from a Raft peer's name. DingoDB writes `host:port:index:role`. Nodes of this program omit the
 * role, or give the store id if the leader did not know the address.
 */
export const addressOfPeer = (peer: string): string => peer.replace(/^(.*?:\d+)(?::\d+){1,2}$/, '$1')
