// The keys of codec 2 store a DECIMAL as MySQL does: each group of nine digits, counted from the point, takes four bytes.

const GROUP_DIGITS = 9
const BYTES_BY_DIGIT_COUNT = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4] as const

/** Returns the number of digits in each group. The short group of the integer part comes first, that of the fraction last. */
function digitGroups(precision: number, scale: number): number[] {
  const whole = precision - scale
  const full = (digitCount: number) => Array.from({ length: Math.floor(digitCount / GROUP_DIGITS) }, () => GROUP_DIGITS)
  return [whole % GROUP_DIGITS, ...full(whole), ...full(scale), scale % GROUP_DIGITS].filter((count) => count > 0)
}

const encodedLength = (groups: readonly number[]) =>
  groups.reduce((sum, digitCount) => sum + (BYTES_BY_DIGIT_COUNT[digitCount] ?? 0), 0)

/** Decodes a DECIMAL in a key to its text, or returns undefined if the bytes do not fit the type. */
export function decodeDecimal(bytes: Uint8Array, precision: number, scale: number): string | undefined {
  const groups = digitGroups(precision, scale)
  if (bytes.length === 0 || bytes.length !== encodedLength(groups)) return undefined
  const isNegative = ((bytes[0] as number) & 0x80) === 0
  let digits = ''
  let offset = 0
  for (const digitCount of groups) {
    let group = 0
    for (let bytesLeft = BYTES_BY_DIGIT_COUNT[digitCount] ?? 0; bytesLeft > 0; bytesLeft -= 1, offset += 1) {
      const byte = (bytes[offset] as number) ^ (offset === 0 ? 0x80 : 0)
      group = group * 256 + (isNegative ? byte ^ 0xff : byte)
    }
    const text = String(group).padStart(digitCount, '0')
    if (text.length > digitCount) return undefined
    digits += text
  }
  const integerPart = digits.slice(0, precision - scale).replace(/^0+(?=\d)/, '') || '0'
  return `${isNegative ? '-' : ''}${integerPart}${scale > 0 ? `.${digits.slice(precision - scale)}` : ''}`
}

/** Encodes a decimal for a key, rounded to the scale. Returns undefined if the number has too many digits. */
export function encodeDecimal(text: string, precision: number, scale: number): Uint8Array | undefined {
  const unscaledValue = toUnscaled(text, scale)
  const digits = String(unscaledValue < 0n ? -unscaledValue : unscaledValue).padStart(precision, '0')
  if (digits.length > precision) return undefined
  const groups = digitGroups(precision, scale)
  const bytes = new Uint8Array(encodedLength(groups))
  let end = 0
  let digitOffset = 0
  for (const digitCount of groups) {
    let group = Number(digits.slice(digitOffset, digitOffset + digitCount))
    digitOffset += digitCount
    const start = end
    end += BYTES_BY_DIGIT_COUNT[digitCount] ?? 0
    for (let at = end - 1; at >= start; at -= 1, group = Math.floor(group / 256)) bytes[at] = group % 256
  }
  if (unscaledValue < 0n) for (let at = 0; at < bytes.length; at += 1) bytes[at] = (bytes[at] as number) ^ 0xff
  bytes[0] = (bytes[0] ?? 0) ^ 0x80
  return bytes
}

const DECIMAL_PATTERN = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,4}))?$/i

/** Whether a text is a decimal number, with an optional sign and exponent. */
export const isDecimal = (text: string): boolean => DECIMAL_PATTERN.test(text) && /^[+-]?\.?\d/.test(text)

/** Whether a text is a decimal number without a plus sign, leading zeros or an exponent, such as `-12.50`. */
export const isPlainDecimal = (text: string): boolean => /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text)

/** Returns a number in the form of {@link isPlainDecimal}, with as many digits after the point as it was given. */
export function withGivenDigits(text: string): string | undefined {
  if (isPlainDecimal(text)) return text
  const [, , , fraction = '', exponent = '0'] = DECIMAL_PATTERN.exec(text) ?? []
  return normalizeDecimal(text, Infinity, Math.max(0, fraction.length - Number(exponent)))
}

/**
 * Returns the canonical text of a number: without an exponent, and with `scale` digits after the point or as few as it
 * needs. Returns undefined if the number does not fit `precision` and `scale` without rounding.
 */
export function normalizeDecimal(text: string, precision = Infinity, scale?: number): string | undefined {
  // Most texts are canonical already.
  const pointAt = /^-?[1-9]\d*\.\d+$/.test(text) ? text.indexOf('.') : NaN
  if (text.length - pointAt - 1 === scale && text.length - 1 <= precision) return text
  const [, sign, integerPart = '', fraction = '', exponent = '0'] = DECIMAL_PATTERN.exec(text) ?? []
  const inputDigits = `${integerPart}${fraction}`.replace(/^0+/, '')
  let end = inputDigits.length
  while (inputDigits[end - 1] === '0') end -= 1
  const digits = inputDigits.slice(0, end)
  /** The number of significant digits after the point; negative for trailing zeros before it. */
  const decimalPlaces = digits === '' ? 0 : fraction.length - Number(exponent) - (inputDigits.length - end)
  const shown = scale ?? Math.max(0, decimalPlaces)
  if (decimalPlaces > shown || digits.length - decimalPlaces > precision - shown) return undefined
  const all = (digits + '0'.repeat(shown - decimalPlaces)).padStart(shown + 1, '0')
  const point = all.length - shown
  return `${sign === '-' && digits !== '' ? '-' : ''}${all.slice(0, point)}${shown > 0 ? `.${all.slice(point)}` : ''}`
}

/** Returns the number times ten to the power of `scale`, rounded half up. */
function toUnscaled(text: string, scale: number): bigint {
  const [, sign, integerPart = '', fraction = '', exponent = '0'] = DECIMAL_PATTERN.exec(text) ?? []
  const shift = scale - fraction.length + Number(exponent)
  const digits = BigInt(`0${integerPart}${fraction}`)
  const powerOfTen = 10n ** BigInt(Math.abs(shift))
  const magnitude = shift >= 0 ? digits * powerOfTen : (digits + powerOfTen / 2n) / powerOfTen
  return sign === '-' ? -magnitude : magnitude
}
