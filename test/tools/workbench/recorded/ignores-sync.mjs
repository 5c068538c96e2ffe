// An abstract-level database that drops the option `sync`. With `--set declares=yes`, it promises to obey it.
import { ClassicLevel } from 'classic-level'

export default {
  name: 'ignores-sync',
  open({ directory, settings }) {
    const database = new ClassicLevel(directory)
    const batch = database.batch.bind(database)
    return Object.assign(database, {
      batch: (operations, options) => batch(operations, { ...options, sync: false }),
      capabilities: settings.declares ? { syncWrites: true } : {},
    })
  },
}
