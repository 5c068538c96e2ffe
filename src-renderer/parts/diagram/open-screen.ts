import type { InjectionKey } from 'vue'

/** Opens an address for the cluster that a diagram shows. The Lab provides it, because its cluster is not the open one. */
export const openScreenKey: InjectionKey<(address: string) => void> = Symbol('open screen')
