import type { Preferences } from '#app/session/preferences'

/** The actions that the application menu can trigger. */
export interface CommandTarget {
  readonly preferences: () => Preferences
  changePreferences(choices: Partial<Preferences>): void
  openWorkspaceFolder(): void
  openLogsFolder(): void
  showAbout(): void
  quit(): void
  /** Runs a command in the page. */
  runInPage(id: PageCommandId): void
  /** Opens a web address in the user's browser. */
  openExternally(address: string): void
}

/** Commands of the page (src-renderer/shell/commands), by their menu texts. The ids are stable, and never shown. */
export const pageCommands = {
  newCluster: { id: 'session.new', accelerator: 'CommandOrControl+N' },
  connect: { id: 'session.connect' },
  openFile: { id: 'file.open', accelerator: 'CommandOrControl+O' },
  saveCluster: { id: 'session.save' },
  closeCluster: { id: 'session.close' },
  panel: { id: 'view.panel', accelerator: 'CommandOrControl+J' },
  search: { id: 'go.search', accelerator: 'CommandOrControl+K' },
  back: { id: 'go.back', accelerator: 'Alt+Left' },
  forward: { id: 'go.forward', accelerator: 'Alt+Right' },
  learn: { id: 'view.learn', accelerator: 'Control+1' },
  live: { id: 'view.live', accelerator: 'Control+2' },
  data: { id: 'view.data', accelerator: 'Control+3' },
  regions: { id: 'view.regions', accelerator: 'Control+4' },
  stores: { id: 'view.stores', accelerator: 'Control+5' },
  metrics: { id: 'view.metrics', accelerator: 'Control+6' },
  workbench: { id: 'view.workbench', accelerator: 'Control+7' },
  stages: { id: 'tracing.stages' },
  run: { id: 'tracing.run', accelerator: 'F5' },
  pause: { id: 'tracing.pause', accelerator: 'F6' },
  stepOver: { id: 'tracing.over', accelerator: 'F10' },
  stepInto: { id: 'tracing.into', accelerator: 'F11' },
  stepOut: { id: 'tracing.out', accelerator: 'Shift+F11' },
  breakpoint: { id: 'tracing.breakpoint', accelerator: 'F9' },
  keys: { id: 'help.keys' },
  updates: { id: 'help.updates' },
} as const

export type PageCommandId = (typeof pageCommands)[keyof typeof pageCommands]['id']
