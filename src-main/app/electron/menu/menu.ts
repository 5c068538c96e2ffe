import { Menu, type MenuItemConstructorOptions as Item } from 'electron'
import type { LanguagePreference, ThemePreference } from '#app/session/common/preference-choices'
import { program } from '#database/cluster/program'
import { pageCommands, type CommandTarget } from './commands'
import { labels, type MenuLanguage, type MenuLabelKey } from './labels'

const separator: Item = { type: 'separator' }

/** Builds the application menu. F5 to F12 belong to the debugger, so reloading and full screen have unusual keys. */
export function menuTemplate(
  language: MenuLanguage,
  target: CommandTarget,
  operatingSystem: string = process.platform,
): Item[] {
  const text = labels[language]
  const preferences = target.preferences()
  const menu = (name: MenuLabelKey, submenu: Item[]): Item => ({ label: text[name], submenu })
  /** The item only shows the command's shortcut. The page handles the keys itself, because browsers have no menu. */
  const pageItem = (name: keyof typeof pageCommands): Item => {
    const command = pageCommands[name]
    return { ...command, label: text[name], registerAccelerator: false, click: () => target.runInPage(command.id) }
  }
  const actionItem = (id: string, name: MenuLabelKey, click: () => void): Item => ({ id, label: text[name], click })
  const roleItem = (id: string, name: MenuLabelKey, role: NonNullable<Item['role']>, accelerator?: string): Item => ({
    id,
    label: text[name],
    role,
    ...(accelerator !== undefined && { accelerator }),
  })
  const themeItem = (choice: ThemePreference, label: string): Item => ({
    id: `theme.${choice}`,
    label,
    type: 'radio',
    checked: preferences.theme === choice,
    click: () => target.changePreferences({ theme: choice }),
  })
  const languageItem = (choice: LanguagePreference, label: string): Item => ({
    id: `language.${choice}`,
    label,
    type: 'radio',
    checked: preferences.language === choice,
    click: () => target.changePreferences({ language: choice }),
  })
  const aboutItem = actionItem('program.about', 'about', () => target.showAbout())
  const isMac = operatingSystem === 'darwin'
  const quitItem = { ...actionItem('program.quit', 'quit', () => target.quit()), accelerator: 'CommandOrControl+Q' }
  const applicationMenu: Item = {
    label: program.title,
    submenu: [
      aboutItem,
      separator,
      roleItem('program.services', 'services', 'services'),
      separator,
      roleItem('program.hide', 'hide', 'hide', 'Command+H'),
      roleItem('program.hideOthers', 'hideOthers', 'hideOthers', 'Command+Alt+H'),
      roleItem('program.showAll', 'showAll', 'unhide'),
      separator,
      quitItem,
    ],
  }
  return [
    ...(isMac ? [applicationMenu] : []),
    menu('file', [
      ...(['newCluster', 'connect', 'openFile'] as const).map(pageItem),
      separator,
      ...(['saveCluster', 'closeCluster'] as const).map(pageItem),
      separator,
      {
        ...actionItem('workspace.openFolder', 'openWorkspaceFolder', () => target.openWorkspaceFolder()),
        accelerator: 'CommandOrControl+Shift+O',
      },
      actionItem('logs.openFolder', 'openLogsFolder', () => target.openLogsFolder()),
      ...(isMac ? [] : [separator, quitItem]),
    ]),
    menu('edit', [
      roleItem('edit.undo', 'undo', 'undo'),
      roleItem('edit.redo', 'redo', 'redo'),
      separator,
      roleItem('edit.cut', 'cut', 'cut'),
      roleItem('edit.copy', 'copy', 'copy'),
      roleItem('edit.paste', 'paste', 'paste'),
      roleItem('edit.selectAll', 'selectAll', 'selectAll'),
    ]),
    menu('view', [
      pageItem('panel'),
      separator,
      menu('theme', [
        themeItem('system', text.themeSystem),
        themeItem('light', text.themeLight),
        themeItem('dark', text.themeDark),
      ]),
      menu('language', [
        languageItem('system', text.languageSystem),
        languageItem('en', 'English'),
        languageItem('zh-CN', '简体中文'),
      ]),
      separator,
      roleItem('page.zoomIn', 'zoomIn', 'zoomIn', 'CommandOrControl+='),
      roleItem('page.zoomOut', 'zoomOut', 'zoomOut', 'CommandOrControl+-'),
      roleItem('page.actualSize', 'actualSize', 'resetZoom', 'CommandOrControl+0'),
      roleItem('window.fullScreen', 'fullScreen', 'togglefullscreen', 'CommandOrControl+Alt+F'),
      separator,
      roleItem('page.reload', 'reload', 'reload', 'CommandOrControl+R'),
      roleItem('page.developerTools', 'developerTools', 'toggleDevTools', 'CommandOrControl+Shift+I'),
    ]),
    menu('go', [
      pageItem('search'),
      separator,
      // On macOS, the menu handles every key that it shows, and text fields need Option+Arrow.
      { ...pageItem('back'), ...(isMac && { accelerator: 'Command+[' }) },
      { ...pageItem('forward'), ...(isMac && { accelerator: 'Command+]' }) },
      separator,
      ...(['learn', 'live', 'data', 'regions', 'stores', 'metrics', 'workbench', 'stages'] as const).map(pageItem),
    ]),
    menu('runMenu', [
      ...(['run', 'pause'] as const).map(pageItem),
      separator,
      ...(['stepOver', 'stepInto', 'stepOut'] as const).map(pageItem),
      separator,
      pageItem('breakpoint'),
    ]),
    menu('window', [
      roleItem('window.minimize', 'minimize', 'minimize', 'CommandOrControl+M'),
      roleItem('window.close', 'close', 'close', 'CommandOrControl+W'),
    ]),
    menu('help', [
      pageItem('keys'),
      actionItem('help.storeDocumentation', 'storeDocumentation', () =>
        target.openExternally('https://dingodb.readthedocs.io/'),
      ),
      pageItem('updates'),
      ...(isMac ? [] : [separator, aboutItem]),
    ]),
  ]
}

/** Replaces the application menu. Only macOS shows it; elsewhere it provides the shortcuts. */
export function showMenu(language: MenuLanguage, target: CommandTarget): void {
  Menu.setApplicationMenu(Menu.buildFromTemplate(menuTemplate(language, target)))
}
