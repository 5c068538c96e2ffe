// The build puts this in place of the SDK's `_shims`. Those contain copies of Ajv and four other packages without their
// licences, only to check the answers to forms, which no tool asks for.
export { default as process } from 'node:process'

/** The SDK creates one for each server. */
export class DefaultJsonSchemaValidator {
  getValidator(): never {
    throw new Error('This program has no validator for JSON Schema. Describe the input with zod.')
  }
}
