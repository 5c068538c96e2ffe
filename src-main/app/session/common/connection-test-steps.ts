/** The steps of a connection test, in their order. */
export const testSteps = ['tunnel', 'coordinator', 'version', 'stores', 'regions'] as const
export type TestStepName = (typeof testSteps)[number]
