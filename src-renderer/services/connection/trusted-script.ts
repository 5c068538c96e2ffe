interface Policy {
  createScriptURL(address: string): unknown
}

const { trustedTypes } = window as {
  trustedTypes?: { createPolicy(name: string, rules: Policy): Policy }
}
/** The page may create it only once (src-main/app/api/security-headers.ts). */
let policy: Policy | undefined

/** Allows a worker to start from this address. Never pass one that comes from input. */
export function trustedScript(address: string): string {
  policy ??= trustedTypes?.createPolicy('cluster', { createScriptURL: (given) => given })
  return (policy?.createScriptURL(address) as string | undefined) ?? address
}
