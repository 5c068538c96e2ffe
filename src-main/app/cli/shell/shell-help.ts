/** The commands that exist only in the shell. */
export const shellCommandNames = ['use', 'begin', 'watch', 'clear', 'help', 'exit', 'quit']

/** The text of `help` in the shell, and of `shell --help`. */
export const shellHelp = `In the shell:

  use TABLE             select the table for put, get, delete, scan and txn
  begin                 start a transaction; commit or rollback ends it
  watch [-n S] COMMAND  repeat a command every S seconds until Ctrl+C
                        (default: 2)
  help [COMMAND], \\?    list the commands, or the options of one
  clear                 clear the screen
  exit, quit, \\q        leave the shell; also Ctrl+D

Quote words as in a POSIX shell. Tab completes commands, options, tables and
keys. Ctrl+C cancels a command. Also supported: \\dt, \\d TABLE, set, del, keys *.`
