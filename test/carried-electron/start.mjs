// Usage: node test/carried-electron/start.mjs [options of npm start]
// Opens the window with the old Electron that the tests use where no other can be downloaded; see docs/reference/launcher.md.
import { launch } from '../../src-main/app/launcher/launch.mjs'
import { findCarriedElectron } from './carried-electron.mjs'

try {
  process.env.ELECTRON_EXEC_PATH = await findCarriedElectron()
  process.exitCode = await launch(process.argv.slice(2))
} catch (error) {
  console.error(error.stack)
  process.exitCode = 1
}
