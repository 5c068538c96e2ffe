import { z } from 'zod'
import { Emitter } from '#base/emitter'
import type { Disk } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { text } from '#locales/base/text'
import {
  languagePreferences,
  themePreferences,
  type ColumnWidth,
  type LanguagePreference,
  type ThemePreference,
} from './common/preference-choices'

/** The user's preferences. The program stores them, not the page, so that all windows share them. */
export interface Preferences {
  readonly theme: ThemePreference
  readonly language: LanguagePreference
  /** The ids of the finished lessons, in the order of their first completion. */
  readonly finishedLessons: readonly string[]
  /** The numbers of the statements that the user has seen in the tour. */
  readonly seenStatements?: readonly number[]
  /** The columns that the user has resized, with the latest last. */
  readonly columnWidths?: readonly ColumnWidth[]
}

export const defaultPreferences: Preferences = { theme: 'system', language: 'system', finishedLessons: [] }

/** The preferences of the user, and the file that keeps them. */
export interface PreferenceFile {
  readonly current: Preferences
  /** A warning for the user if the file was damaged. */
  readonly damage: SandboxError | undefined
  /**
   * Changes some preferences, and resolves with all of them once they are on disk.
   * @throws SandboxError DISK_*
   */
  readonly change: (choices: Partial<Preferences>) => Promise<Preferences>
  /**
   * Marks a lesson as finished, unless it already is.
   * @throws SandboxError DISK_*
   */
  readonly finishLesson: (lessonId: string) => Promise<void>
  readonly onChange: Emitter<Preferences>['event']
  /** Resolves when no change waits for the disk. Never rejects: the caller of a change handles its failure. */
  readonly settled: () => Promise<void>
}

/** The format of the file. One without a number has format 1. */
const FILE_VERSION = 1

type PreferenceDisk = Pick<Disk, 'readFile' | 'replaceFile'>

/**
 * Loads the preferences from `path`, in Disk's notation. A missing or damaged file gives the defaults.
 * @throws SandboxError DISK_IO
 */
export async function openPreferences(disk: PreferenceDisk, path: string): Promise<PreferenceFile> {
  const stored = await readFields(disk, path)
  let current: Preferences = storedPreferences.parse(stored ?? {})
  const changes = new Emitter<Preferences>()
  const writeQueue = new SerialQueue()

  async function change(choices: Partial<Preferences>): Promise<Preferences> {
    const newPreferences: Preferences = { ...current, ...choices }
    current = newPreferences
    changes.fire(newPreferences)
    // Serialize the preferences only when the write runs, so that the last choice wins on disk, too.
    await writeQueue.run(() => disk.replaceFile(path, serializePreferences(stored, current)))
    return newPreferences
  }

  return {
    get current(): Preferences {
      return current
    },
    damage:
      stored === undefined ? new SandboxError('DISK_IO', text('diskErrors.damagedPreferences', { path })) : undefined,
    change,
    async finishLesson(lessonId: string): Promise<void> {
      const { finishedLessons } = current
      if (!finishedLessons.includes(lessonId)) await change({ finishedLessons: [...finishedLessons, lessonId] })
    },
    onChange: changes.event,
    settled: () => writeQueue.run(() => Promise.resolve()),
  }
}

type Fields = Readonly<Record<string, unknown>>

/** Reads the fields of the file. A missing file has none. Returns undefined if it is not JSON. */
async function readFields(disk: PreferenceDisk, path: string): Promise<Fields | undefined> {
  const bytes = await disk.readFile(path).catch(ignoreNotFound)
  if (bytes === undefined) return {}
  try {
    return { ...(JSON.parse(new TextDecoder().decode(bytes)) as Fields) }
  } catch {
    return undefined
  }
}

/** A file of a newer version keeps its number, and the fields that this version does not know. */
function serializePreferences(stored: Fields | undefined, preferences: Preferences): Uint8Array {
  const isNewer = typeof stored?.['version'] === 'number' && stored['version'] > FILE_VERSION
  const fields = { version: FILE_VERSION, ...(isNewer && stored), ...preferences }
  return new TextEncoder().encode(`${JSON.stringify(fields, null, 2)}\n`)
}

/** A list without its invalid items. */
const validItems = <Item>(item: z.ZodType<Item>) =>
  z.array(z.unknown()).transform((items) => items.flatMap((each) => item.safeParse(each).data ?? []))

/** The preferences in the file. An invalid one gets its default, so that it does not cost the user the others. */
const storedPreferences = z.object({
  theme: z.enum(themePreferences).catch(defaultPreferences.theme),
  language: z.enum(languagePreferences).catch(defaultPreferences.language),
  finishedLessons: validItems(z.string()).catch([]),
  seenStatements: validItems(z.number()).catch([]).exactOptional(),
  columnWidths: validItems(z.object({ table: z.string(), column: z.string(), widthPx: z.number().positive() }))
    .catch([])
    .exactOptional(),
})
