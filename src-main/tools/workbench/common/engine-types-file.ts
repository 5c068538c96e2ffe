/** The type declarations in `resources/engines`. An engine in TypeScript imports them from its own folder. */
export const ENGINE_TYPES_FILE = 'engine-types.d.ts'
