/** The entry of `npm run website`: serves the page as any file server would, on this machine only. */
import './require-node.cjs'

if (process.argv.includes('--help') || process.argv.includes('-h')) {
  console.log(
    'Usage: npm run website\nBuilds the website and serves it on this machine. It has no options.\nMore: docs/use/start.md#in-a-browser-tab',
  )
  process.exit(0)
}

// Node 12 must be able to parse this file, so it has no top-level `await`.
import('./build.mjs')
  .then(async ({ buildWhenStale }) => {
    await buildWhenStale()
    // This module needs Vite, which a fresh clone has only now.
    const { serveWebsite } = await import('./serve-website.mjs')
    const { address } = await serveWebsite()
    console.log(`Open ${address} in a browser. The cluster runs in its tab. Ctrl+C ends the file server.`)
  })
  .catch((error) => {
    console.error(error.stack)
    process.exitCode = 1
  })
