/** The built-in raw engines in display order; the first is the default. */
export const rawEngineNames = ['rocksdb', 'level', 'memory'] as const

/** Whether a name is that of a built-in raw engine. */
export const isRawEngineName = (name: string): boolean => rawEngineNames.some((builtIn) => builtIn === name)
