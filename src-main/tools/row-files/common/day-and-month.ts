// Dates that end with the year. With points, the day comes first by default. With slashes or hyphens, `01/02/2019` is in February or
// in January, depending on the country, so its column must show its order with a date such as `25/03/2019`.

/** Matches such a date, alone or before a time of day. */
const YEAR_LAST = /^\s*(\d\d?)([./-])(\d\d?)\2(\d{4})(?=\s*$|[ T]\d\d?:)/

/** Rewrites a date such as `31.01.2024` as `2024-01-31`. Other texts, and dates of unknown order, stay as they are. */
export function withIsoDate(field: string, isDayFirst: boolean | undefined): string {
  const [date, first = '', separator, second = '', year] = YEAR_LAST.exec(field) ?? []
  const hasDayFirst = isDayFirst ?? (separator === '.' || undefined)
  if (date === undefined || hasDayFirst === undefined) return field
  const [day, month] = hasDayFirst ? [first, second] : [second, first]
  return `${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}${field.slice(date.length)}`
}

/** Whether a field is a date that cannot be read without knowing whether its day comes first. */
export const needsDateOrder = (field: string): boolean => (YEAR_LAST.exec(field)?.[2] ?? '.') !== '.'

/** Finds out from the fields of a column whether the day comes first in its dates. */
export class DateOrderInference {
  #hasDayFirst = false
  #hasMonthFirst = false

  add(field: string): void {
    const date = YEAR_LAST.exec(field)
    if (date === null) return
    const first = Number(date[1])
    const second = Number(date[3])
    this.#hasDayFirst ||= (first > 12 || date[2] === '.') && second <= 12
    this.#hasMonthFirst ||= second > 12 && first <= 12 && date[2] !== '.'
  }

  /** It is undefined if no date shows the order, or if dates show both. */
  get isDayFirst(): boolean | undefined {
    return this.#hasDayFirst === this.#hasMonthFirst ? undefined : this.#hasDayFirst
  }
}
