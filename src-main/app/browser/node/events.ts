/** Does nothing, because browsers do not limit the number of listeners. */
export const setMaxListeners = (): void => undefined
