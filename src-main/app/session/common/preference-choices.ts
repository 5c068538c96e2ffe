/** The themes, in the order of the menus. */
export const themePreferences = ['system', 'light', 'dark'] as const
export type ThemePreference = (typeof themePreferences)[number]

/** The languages, in the order of the menus. */
export const languagePreferences = ['system', 'en', 'zh-CN'] as const
export type LanguagePreference = (typeof languagePreferences)[number]
