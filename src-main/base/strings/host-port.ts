/** The host and port at which a node listens. DingoDB's clients crash if the host is empty or the port is 0. */
export interface NodeLocation {
  readonly host: string
  /** The TCP port, from 1 to 65535. */
  readonly port: number
}

/** Formats a location as `host:port`, with an IPv6 address in brackets. */
export function formatHostPort({ host, port }: NodeLocation): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** Splits `host:port` without validating it. An IPv6 host is returned without its brackets. */
export function parseHostPort(address: string): NodeLocation {
  const colonIndex = address.lastIndexOf(':')
  return { host: address.slice(0, colonIndex).replace(/^\[|\]$/g, ''), port: Number(address.slice(colonIndex + 1)) }
}

/**
 * Whether the text is `host:port`, with a host name, an IPv4 address, or an IPv6 address in brackets, and a port from 1 to
 * 65535. Check every address that another machine announces.
 */
export function isHostPort(text: string): boolean {
  const [, name, ipv6, port] = /^(?:([\w.-]+)|\[([\da-f:.]+)\]):(\d{1,5})$/i.exec(text) ?? []
  if (port === undefined || Number(port) < 1 || Number(port) > 65_535) return false
  return name === undefined ? parseIp(ipv6 ?? '') !== undefined : isHostName(name)
}

/** The longest host name, not counting a dot at the end. */
const MAX_HOST_NAME_LENGTH = 253
/** The syntax of a host name (RFC 1123, section 2.1), plus underscores, which container names often have. */
const hostNamePattern = /^[a-z\d_](?:[a-z\d_-]{0,61}[a-z\d_])?(?:\.[a-z\d_](?:[a-z\d_-]{0,61}[a-z\d_])?)*$/i

const dottedDecimalPattern = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/

function isHostName(name: string): boolean {
  // This fast path avoids `URL`, which is slow: clients check the address of every call.
  if (dottedDecimalPattern.test(name)) return true
  const text = name.replace(/\.$/, '')
  // `URL` refuses numbers that are not an IPv4 address, such as 1.2.3.256.
  return text.length <= MAX_HOST_NAME_LENGTH && hostNamePattern.test(text) && canonicalHost(text) !== undefined
}

/** Whether only this machine can connect to a server that listens at `host`. */
export const isLoopback = (host: string): boolean =>
  isLocalHost(host) && parseIp(host)?.every((byte) => byte === 0) !== true

const localHostNames = /^(?:(?:.+\.)?localhost|localhost[46]?(?:\.localdomain[46]?)?|ip6-(?:localhost|loopback))\.?$/i

/** Whether the host always means the local machine, like `localhost`, 127.0.0.1 or 0.0.0.0. */
export function isLocalHost(host: string): boolean {
  const ip = parseIp(host)
  // 0.0.0.0 also means this machine, and `parseIp` returns 0.0.0.1 for ::1.
  return ip === undefined ? localHostNames.test(host) : ip.length === 4 && (ip[0] === 127 || ip[0] === 0)
}

/** Whether the host is link-local (169.254/16 or fe80::/10), and so a different machine in each network. */
export function isLinkLocal(host: string): boolean {
  const [firstByte = 0, secondByte = 0] = parseIp(host) ?? []
  return (firstByte === 169 && secondByte === 254) || (firstByte === 0xfe && secondByte >> 6 === 2)
}

/** Returns the canonical form of a host, such as 127.0.0.1 for 127.1 or 0x7f000001, or undefined if it is invalid. */
function canonicalHost(host: string): string | undefined {
  const text = host.includes(':') ? `[${host}]` : host
  if (!/^[\w.:[\]-]+$/.test(text)) return undefined
  try {
    return new URL(`http://${text}`).hostname
  } catch {
    return undefined
  }
}

/** Prefixes of IPv6 addresses that end with an IPv4 address (RFC 4291, 2765 and 6052). */
const ipv4Prefixes: ReadonlySet<string> = new Set([
  '0:0:0:0:0:0',
  '0:0:0:0:0:ffff',
  '0:0:0:0:ffff:0',
  '64:ff9b:0:0:0:0',
])

/** Returns the bytes of an IP address, or undefined for a name. IPv4 gives 4 bytes, even when embedded in IPv6. */
function parseIp(host: string): readonly number[] | undefined {
  const text = canonicalHost(host)
  if (text === undefined) return undefined
  if (/^[\d.]+$/.test(text)) return text.split('.').map(Number)
  if (!text.startsWith('[')) return undefined
  const [leadingGroups = [], end = []] = text
    .slice(1, -1)
    .split('::')
    .map((part) => part.split(':').filter((group) => group !== ''))
  const groups = [...leadingGroups, ...Array<string>(8 - leadingGroups.length - end.length).fill('0'), ...end]
  const bytes = groups.flatMap((group) => [parseInt(group, 16) >> 8, parseInt(group, 16) & 0xff])
  return ipv4Prefixes.has(groups.slice(0, 6).join(':')) ? bytes.slice(12) : bytes
}

const VIA_SEPARATOR = ' via '

/**
 * Formats an address behind a proxy, such as `db1:20001 via unix:/tmp/a/http`. Each connection names its target with
 * HTTP's CONNECT (RFC 9110, section 9.3.6), so one socket serves all nodes. Nodes cannot announce such an address,
 * because it fails {@link isHostPort}.
 */
export const formatVia = (target: string, proxy: string): string => `${target}${VIA_SEPARATOR}${proxy}`

/** Splits a result of {@link formatVia} into target and proxy. A plain `host:port` has no proxy. */
export function parseVia(address: string): { readonly target: string; readonly proxy: string | undefined } {
  const [target = '', proxy] = address.split(VIA_SEPARATOR)
  return { target, proxy }
}
