/** Media query of windows in which the right column is closed at first. */
export const NARROW = '(max-width: 1239px)'
