import config from './electron.vite.config'
const c: any = config, what = process.env.QUICK
for (const k of ['main', 'preload', 'renderer']) Object.assign(c[k].build, { sourcemap: false, license: false, reportCompressedSize: false, minify: false })
c.renderer.plugins = [{ name: 'no-workers', enforce: 'pre', resolveId: (id: string) => id.endsWith('?worker&url') ? '\0none' : undefined, load: (id: string) => id === '\0none' ? 'export default "none"' : undefined }, ...c.renderer.plugins.slice(0, 2)]
export default what === 'page' ? { renderer: c.renderer } : what === 'main' ? { main: c.main } : { main: c.main, renderer: c.renderer }
