/** The themes, in the order of the menus. */
export const themePreferences = ['system', 'light', 'dark'] as const
export type ThemePreference = (typeof themePreferences)[number]

/** The languages, in the order of the menus. */
export const languagePreferences = ['system', 'en', 'zh-CN'] as const
export type LanguagePreference = (typeof languagePreferences)[number]

/** The width that the user has given to a column on the Data screen. */
export interface ColumnWidth {
  /** The table's name with its schema, or the empty text for the list of all keys. */
  readonly table: string
  readonly column: string
  readonly widthPx: number
}

/** The range of a column's width, and the number of widths that are kept. */
export const COLUMN_WIDTH_LIMITS = { minPx: 40, maxPx: 2_000, count: 1_000 }
