/** The source code of each stage, which `src-main/app/browser/collect-stage-code.ts` collects at build time. */
declare module 'virtual:stage-code' {
  // eslint-disable-next-line @typescript-eslint/consistent-type-imports -- a declared module cannot import a relative path
  const codes: import('#app/browser/common/stage-code').StageCodes
  export default codes
}

/** The source code of the design document's statements, by the names of the declarations. */
declare module 'virtual:statement-code' {
  export { default } from 'virtual:stage-code'
}
