import { shallowRef } from 'vue'

/** The code of a file that the user has opened on the website, until the editor of the Workbench has taken it. */
export const openedCode = shallowRef<string>()

/** Guesses from keywords whether code is the module of a raw engine. */
export const isEngineCode = (code: string): boolean =>
  /^\s*export\s+default\b/m.test(code) && /\bopen\s*[(:]/.test(code)
