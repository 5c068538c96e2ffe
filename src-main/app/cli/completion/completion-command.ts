import { usageError } from '#app/options/parse-options'
import { COMPLETE_COMMAND, defineCommand, exitStatus } from '../command'

// The scripts never evaluate the program's output, because it has names from a cluster. print-completions.ts describes
// the format.

/** The command that the scripts run. It clears NODE_EXTRA_CA_CERTS, which would cost Node up to 100 ms. */
const completeCall = `NODE_EXTRA_CA_CERTS= dingo-sandbox ${COMPLETE_COMMAND}`

const bashScript = `_dingo_sandbox() {
  local paths line
  COMPREPLY=()
  {
    read -r paths
    while IFS= read -r line; do COMPREPLY+=("$line"); done
  } < <(${completeCall} bash \\
    "\${COMP_LINE:0:COMP_POINT}" \\
    "\${COMP_LINE:COMP_POINT}" "$2" "\${COMP_TYPE-}" 2>/dev/null </dev/null)
  if [[ $paths == folders ]]; then
    compopt -o dirnames 2>/dev/null
  elif [[ $paths == files && \${#COMPREPLY[@]} == 0 ]]; then
    compopt -o default 2>/dev/null
  elif [[ $paths == files ]]; then
    compopt -o filenames 2>/dev/null
    while IFS= read -r line; do COMPREPLY+=("$line"); done < <(compgen -f -- "$2")
  fi
  return 0
}
complete -F _dingo_sandbox dingo-sandbox
# The bash of macOS has no compopt.
type compopt &>/dev/null || complete -o default -F _dingo_sandbox dingo-sandbox`

const zshScript = `#compdef dingo-sandbox
_dingo-sandbox() {
  local -a lines names
  local result=1
  lines=("\${(@f)$(${completeCall} zsh \\
    "\${(j: :)words[1,CURRENT]}" \\
    " \${(j: :)words[CURRENT+1,-1]}" 2>/dev/null </dev/null)}")
  names=("\${(@)lines[2,-1]}")
  (( $#lines > 1 )) && _describe arguments names && result=0
  case $lines[1] in
    files) compset -P 1 '--*='; _files && result=0 ;;
    folders) compset -P 1 '--*='; _files -/ && result=0 ;;
  esac
  return result
}
if [[ $funcstack[1] == _dingo-sandbox ]]; then
  _dingo-sandbox
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
  compdef _dingo-sandbox dingo-sandbox
fi`

const fish = `function __dingo_sandbox
    set -l before (commandline -cp | string collect)
    set -l whole (commandline -p | string collect)
    set -l after (string sub -s (math (string length -- "$before") + 1) -- "$whole")
    set -l lines (${completeCall} fish \\
        "$before" "$after" 2>/dev/null </dev/null)
    string join \\n -- $lines[2..-1]
    # For a command that it does not know, fish offers files.
    set -l other "__dingo_sandbox_files "(commandline -ct | string collect -a)
    switch "$lines[1]"
        case files
            complete -C "$other"
        case folders
            complete -C "$other" | string match -r '.*/$'
    end
end
complete -e -c dingo-sandbox
complete -f -a '(__dingo_sandbox)' -c dingo-sandbox`

const evalLine = (command: string): string => `eval "$(${command})"`

const shells = [
  { name: 'bash', script: bashScript, file: '~/.bashrc', line: evalLine('dingo-sandbox completion bash') },
  { name: 'zsh', script: zshScript, file: '~/.zshrc', line: evalLine('dingo-sandbox completion zsh') },
  { name: 'fish', script: fish, file: '~/.config/fish/config.fish', line: 'dingo-sandbox completion fish | source' },
] as const

/** The `completion` command, which prints the tab completion script for a shell. */
export const completionCommand = defineCommand({
  details: `To turn it on, add a line to your shell's startup file, and open a new terminal:

${shells.map(({ file, line }) => `  ${file.padEnd(26)}  ${line}`).join('\n')}

Without an argument, the shell is taken from $SHELL. The command must be in your PATH; npx does not put it there.
Tables, regions, stores and keys come from the cluster named on the command line, or else from the default one. Completion is read-only, and never uses SSH.`,
  exitStatusHelp: '0 done, 2 wrong usage.',
  options: {},
  async run(options, { environment, output, program }) {
    const [shellArgument] = options.positionals.length > 0 ? options.expectPositionals('SHELL') : []
    const name = shellArgument ?? /(\w+)(?:\.exe)?$/.exec(environment['SHELL'] ?? '')?.[1]
    const shell = shells.find((each) => each.name === name)
    if (shell === undefined) {
      const problem = name === undefined ? 'Your shell could not be detected.' : `There is no completion for "${name}".`
      throw usageError(problem, `Name bash, zsh or fish, as in "${program} completion bash".`)
    }
    // The instructions come last, where they stay on the screen.
    await output.write(`${shell.script}

# To turn this on, add the next line to ${shell.file}, and open a new terminal:
#   ${shell.line}
`)
    if (program !== 'dingo-sandbox') {
      output.note('Completion needs the command in your PATH. Run "npm install -g", or "npm link" in a checkout.')
    }
    return exitStatus.ok
  },
})
