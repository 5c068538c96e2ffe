/** Returns whether a path or URL names an ES module in TypeScript. */
export const isTypeScript = (name: string): boolean => /\.m?ts(?:\?[^/]*)?$/.test(name)
