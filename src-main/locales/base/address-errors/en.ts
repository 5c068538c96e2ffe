/** Errors about network addresses, address rules and SSH. */
export const en = {
  notAnAddress: '"{address}" is not an address.',
  announcesInvalid: 'A node announces the invalid address {address}.',
  announcesLocal: 'A node announces {address}, where other machines cannot reach it.',
  wrongRule: 'The address rule "{from}" to "{to}" is not valid. {reason}',
  ruleSides: 'Both sides need a port, both only a host, or both the same number of ports.',
  notAnSshHost: '"{host}" is not an SSH host.',
  sshFailed: '{sshHost}: {reason}.',
  proxy: {
    otherProtocol: 'The proxy does not speak SOCKS5 without authentication.',
    refused: 'The proxy refused the connection with code {code}.',
    closed: 'The proxy closed the connection.',
  },
  ssh: {
    closed: 'it was closed',
    tunnelClosed: 'the tunnel was closed',
    notInstalled: 'the program ssh is not installed',
    ended: 'ssh ended',
    noLogin: 'no login within {seconds} s',
    noLoginWithOutput: 'no login within {seconds} s. {output}',
  },
} as const
