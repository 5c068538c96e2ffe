import type { en } from './en'

/** A missing or misspelt key does not compile. */
export type Texts<T> = { readonly [Key in keyof T]: T[Key] extends string ? string : Texts<T[Key]> }

export type Messages = Texts<typeof en>
