/** The files with the types of each contract, in `resources/`. The templates in TypeScript import them from their folder. */
export const editorTypeFiles = { engine: 'engine-types.d.ts', raft: 'raft-types.d.ts' } as const
