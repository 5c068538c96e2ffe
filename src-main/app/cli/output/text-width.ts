import stringWidth from 'fast-string-width'

/** Returns the width of a text in a terminal. Chinese characters take two columns. So does a Korean syllable, however it is stored. */
export const textWidth = (text: string): number => stringWidth(text.normalize())
