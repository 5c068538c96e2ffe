import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'

/** The Debian package that provides each library that may be missing. */
const debianPackages: Readonly<Record<string, string>> = { 'libatomic.so.1': 'libatomic1' }

/**
 * Loads a native package on demand, so that the program also starts without it.
 *
 * @throws SandboxError ENGINE_NOT_AVAILABLE
 */
export async function loadBinding<T>(packageName: string, load: () => Promise<T>): Promise<T> {
  try {
    return await load()
  } catch (cause) {
    const words = errorChainMessages(cause).join(': ')
    const { why, advice } = explainLoadFailure(packageName, words)
    throw new SandboxError('ENGINE_NOT_AVAILABLE', why, { advice, details: { package: packageName, words }, cause })
  }
}

function explainLoadFailure(packageName: string, words: string): { readonly why: Text; readonly advice: Text } {
  const library = /(lib[\w.+-]+\.so[\d.]*): cannot open shared object file/.exec(words)?.[1]
  if (library !== undefined) {
    const debianPackage = debianPackages[library]
    const why = text('engineErrors.notAvailable.missingLibrary', { library, package: packageName })
    if (debianPackage === undefined) return { why, advice: text('engineErrors.notAvailable.installLibrary') }
    return { why, advice: text('engineErrors.notAvailable.installDebianPackage', { debianPackage }) }
  }
  const version = /version .(GLIBC(?:XX)?_[\d.]+|CXXABI_[\d.]+). not found/.exec(words)?.[1]
  if (version !== undefined) {
    // The linker names only the first version that it misses.
    const advice = packageName === 'rocksdb-native' ? 'newerSystemForRocks' : 'newerSystem'
    const why = text('engineErrors.notAvailable.oldSystem', { package: packageName, version })
    return { why, advice: text(`engineErrors.notAvailable.${advice}`) }
  }
  const advice = text('engineErrors.notAvailable.installPackages')
  if (/Cannot find (?:addon|module|package)|No native build was found/.test(words)) {
    const platform = `${process.platform}-${process.arch}`
    return { why: text('engineErrors.notAvailable.notInstalled', { package: packageName, platform }), advice }
  }
  return { why: text('engineErrors.notAvailable.other', { package: packageName, words }), advice }
}

/** Returns the messages of an error and its causes, because loaders wrap the linker's error. */
function errorChainMessages(thrown: unknown): readonly string[] {
  const messages: string[] = []
  for (let current: unknown = thrown; current !== undefined && messages.length < 5;) {
    messages.push(current instanceof Error ? current.message : String(current))
    current = current instanceof Error ? current.cause : undefined
  }
  return messages
}
