/**
 * Calls `stop` when the terminal closes, unless the process prints nothing there, as under `nohup`. Node resets ignored
 * signals when it starts, so the redirected output is the only sign of `nohup`. Windows ends the process in any case.
 * @param onSurvival is called instead of `stop` if the process continues
 */
export function onHangUp(stop: () => void, onSurvival: () => void = () => undefined): void {
  const endsWithTerminal = process.stdout.isTTY || process.stderr.isTTY || process.platform === 'win32'
  process.on('SIGHUP', endsWithTerminal ? stop : onSurvival)
}
