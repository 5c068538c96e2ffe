import { parseArgs, type ParseArgsConfig } from 'node:util'
import { SandboxError } from '#base/errors/sandbox-error'
import { nearestName } from '#base/strings/nearest-name'
import { text } from '#locales/app/text'
import { startOptionTypes, usageError } from './start-options'

/**
 * Parses the arguments with which the screens are started, in a window or for a browser. It leaves out each switch that
 * follows `--chromium`: Chromium reads the same command line, and has no list of its switches.
 * @throws SandboxError INVALID_ARGUMENT for an unknown option, or a missing or empty value
 */
export function parseScreenArguments<Options extends NonNullable<ParseArgsConfig['options']>>(
  allArgs: readonly string[],
  options: Options,
) {
  const names = Object.keys(options)
  const args = allArgs.filter((arg, at) => {
    if (arg !== '--chromium') return allArgs[at - 1] !== '--chromium'
    const name = /^--([^=]+)/.exec(allArgs[at + 1] ?? '')?.[1]
    if (name === undefined || name in startOptionTypes) throw usageError(text('programErrors.chromiumSwitch'))
    return false
  })
  for (const token of parseArgs({ args, options, strict: false, tokens: true }).tokens) {
    if (token.kind !== 'option') continue
    // An empty value often comes from a variable that is not set. The default is then not what the user means.
    if (names.includes(token.name) && token.value === '')
      throw usageError(text('programErrors.emptyValue', { option: token.name }))
    if (names.includes(token.name)) continue
    const [typedOption = ''] = (args[token.index] ?? '').split('=')
    const suggestion = nearestName(typedOption.replace(/^-+/, ''), names)
    throw usageError(
      text('commandErrors.unknownOption', { typedOption }),
      suggestion === undefined
        ? text('programErrors.screenOptions')
        : text('commandErrors.didYouMeanOption', { suggestion }),
    )
  }
  try {
    return parseArgs({ args, options, allowPositionals: true })
  } catch (cause) {
    throw usageError([SandboxError.from(cause).message.replace(/\.?$/, '.')])
  }
}
