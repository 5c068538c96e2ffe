// `node-process.cjs`: a node that a parent process controls. The argument is the id of that process.
import { runNodeProcess } from './node-process'

runNodeProcess(Number(process.argv[2]))
