import { SandboxError } from '#base/errors/sandbox-error'
import { stageNames } from '#database/tracing/common/stages'
import type { Sentences } from '#locales/text'
import { text } from '#locales/tools/text'
import { parseStatement, type ArgumentRule, type Statement } from '../simulation/common/statements'
import { lessonChapters, type LessonChapter } from './common/lesson-chapters'
import {
  lessonParts,
  lessonPictures,
  type LessonPart,
  type LessonPicture,
  type LessonQuestion,
  type LessonSummary,
  type LessonText,
} from './lesson'

/** The statements that run on the open cluster. See {@link Statement} and docs/contributing/lessons.md. */
const clusterForms = [
  /** Makes later statements use the lesson's table on this engine. */
  'use engine raft|rocks|memory',
  'put KEY VALUE',
  'trace put KEY VALUE',
  'trace get KEY',
  /** Moves an amount between two rows of a transactional table. */
  'transfer AMOUNT from KEY to KEY',
  'trace transfer AMOUNT from KEY to KEY',
  /** Stops the program that runs the traced transfers. */
  'stop program',
  'split at KEY',
  'trace split at KEY',
  /** Moves this store's replica to the store with the role `free`. */
  'trace move STORE',
  /** Creates the lesson's table. The stores get their roles, such as `leader`, only once it exists. */
  'trace create',
  /** Begins to delete the lesson's table. */
  'trace drop',
  'pause at STAGE',
  'pause STORE at STAGE',
  'run to STORE at STAGE',
  'pause messages to STORE',
  'wait message',
  'lose message',
  'resume',
  'kill STORE',
  'stop STORE',
  'start STORE',
  'disconnect STORE',
  'reconnect',
  'wait leader',
  'wait copies',
  /** Waits until the coordinator has applied the store's report about the deletion. */
  'wait deleted on STORE',
  'flush',
  'compact',
  'find KEY in memory|file',
  'expect outcome done|unknown',
  'expect refusal by STORE',
  'expect value KEY VALUE',
  'expect no value KEY',
  /** Checks a value by reading one replica directly, whether or not it is the leader. */
  'expect copy STORE KEY VALUE',
  'ask STORE for KEY expecting VALUE',
  'expect no copy STORE KEY',
  /** Checks that two rows are in different regions. */
  'expect KEY apart from KEY',
] as const

/** The statements that work on a run of the Lab, whose actions are in quotes. */
export const labForms = [
  'go to violation',
  'go to ACTION',
  'go before ACTION',
  'go to answer of ACTION',
  /** Moves the cursor to the node's next event of this kind. */
  'go to EVENT of NODE',
  /** Begins a branch at the cursor. */
  'do ACTION',
  'expect violation',
  'expect no violation',
  /** Checks the state at the Lab's cursor. */
  'expect leader NODE in term TERM',
] as const

export type ClusterStatement = Statement<(typeof clusterForms)[number]>
export type LabStatement = Statement<(typeof labForms)[number]>
export type LessonStatement = ClusterStatement | LabStatement

/** The roles of a lesson's stores: three replicas, and a store without one. After an election, `other` is the former leader. */
export const lessonStoreRoles = ['leader', 'other', 'third', 'free'] as const
export type LessonStoreRole = (typeof lessonStoreRoles)[number]

/** A name that lesson texts can use in braces. `file` and `level` are where `find` has found a row. */
export type Placeholder = LessonStoreRole | 'file' | 'level'
const placeholders: ReadonlySet<string> = new Set([...lessonStoreRoles, 'file', 'level'])

const argumentRules: Readonly<Record<string, ArgumentRule>> = {
  STAGE: {
    possible: 'raftNode.propose',
    isValid: (value) => stageNames.some((stage) => stage === value),
  },
  AMOUNT: { possible: '30', isValid: (value) => /^[1-9]\d{0,8}$/.test(value) },
  STORE: {
    possible: lessonStoreRoles.join(', '),
    isValid: (value) => lessonStoreRoles.some((role) => role === value),
  },
}

/** One step of a lesson: a text, a statement, or an `action`, which waits until the user clicks its button. */
export type LessonStep =
  | { readonly kind: 'say' | 'action'; readonly text: LessonText }
  | { readonly kind: 'statement'; readonly statement: LessonStatement }

/** A parsed lesson file. */
export interface Lesson extends LessonSummary {
  readonly question: LessonQuestion
  readonly parts: Readonly<Record<LessonPart, { readonly say: LessonText; readonly steps: readonly LessonStep[] }>>
}

type TextName = 'title' | 'about' | 'say' | 'action' | 'ask' | 'right' | 'wrong' | 'because'
const TEXT_LINE_PATTERN = /^(title|about|say|action|ask|right|wrong|because) (en|zh): (.+)$/
const NUMBER_LINE_PATTERN = /^(number|minutes|stores|verdict after) ([1-9]\d?)$/
const LAB_LINE_PATTERN = /^lab ([a-z0-9-]+)$/

/** Parses a lesson file. @throws SandboxError LESSON_SYNTAX with the line in its details */
export function parseLesson(lessonId: string, source: string): Lesson {
  const numericSettings = new Map<string, number>()
  const texts = new Map<TextName, LessonText>()
  const answers: Array<LessonQuestion['answers'][number]> = []
  const steps: Record<LessonPart, LessonStep[]> = { see: [], guess: [], do: [], keep: [] }
  let currentPart: LessonPart | undefined
  let english: { readonly name: TextName; readonly text: string } | undefined
  let line = 0
  let lab: string | undefined
  let chapter: LessonChapter | undefined
  let picture: LessonPicture = 'stores'

  for (const rawLine of source.split('\n')) {
    line += 1
    const content = rawLine.trim()
    if (content === '' || content.startsWith('#')) continue
    const [, name, language, words = ''] = TEXT_LINE_PATTERN.exec(content) ?? []
    if (english !== undefined && (name !== english.name || language !== 'zh')) throw untranslated(english.name)
    if (name !== undefined) {
      addText(name as TextName, language, words)
      continue
    }
    const [, setting, value] = NUMBER_LINE_PATTERN.exec(content) ?? []
    const partHeading = lessonParts.find((candidate) => candidate === content)
    const [, labExampleId] = LAB_LINE_PATTERN.exec(content) ?? []
    const declaredPicture = lessonPictures.find((candidate) => content === `picture ${candidate}`)
    const declaredChapter = lessonChapters.find((candidate) => content === `chapter ${candidate}`)
    if (setting !== undefined) numericSettings.set(setting, Number(value))
    else if (declaredChapter !== undefined) chapter = declaredChapter
    else if (labExampleId !== undefined && currentPart === undefined) {
      lab = labExampleId
      picture = 'lab'
    } else if (declaredPicture !== undefined) picture = declaredPicture
    else if (partHeading !== undefined) currentPart = partHeading
    else if (currentPart === undefined) throw syntaxError(text('toolErrors.statementOutsidePart'))
    else steps[currentPart].push({ kind: 'statement', statement: readStatement(content) })
  }
  if (english !== undefined) throw untranslated(english.name)
  if (chapter === undefined) throw syntaxError(text('toolErrors.noChapter'))
  return {
    lessonId,
    number: requireNumber('number'),
    chapter,
    minutes: requireNumber('minutes'),
    stores: lab === undefined ? requireNumber('stores') : 0,
    lab,
    picture,
    title: requireText('title'),
    about: requireText('about'),
    question: {
      text: requireText('ask'),
      answers: checkedAnswers(),
      because: requireText('because'),
      verdictAfter: numericSettings.get('verdict after') ?? 1,
    },
    parts: { see: requirePart('see'), guess: requirePart('guess'), do: requirePart('do'), keep: requirePart('keep') },
  }

  /** Handles a line of text. An English line waits for the Chinese one that must follow, and both are stored together. */
  function addText(name: TextName, language: string | undefined, words: string): void {
    if (lab !== undefined && /\{\w*\}/.test(words)) {
      throw syntaxError(text('toolErrors.placeholderInLab', { placeholder: '{leader}' }))
    }
    const unknownPlaceholder = Array.from(words.matchAll(/\{(\w*)\}/g)).find(([, word = '']) => !placeholders.has(word))
    if (unknownPlaceholder !== undefined)
      throw syntaxError(
        text('toolErrors.unknownPlaceholder', {
          placeholder: unknownPlaceholder[0],
          known: [...placeholders].join(', '),
        }),
      )
    if (english === undefined) {
      if (language === 'zh') throw syntaxError(text('toolErrors.englishFirst', { name }))
      english = { name, text: words }
      return
    }
    const bilingualText = { en: english.text, zh: words }
    english = undefined
    if (name === 'right' || name === 'wrong') answers.push({ text: bilingualText, isRight: name === 'right' })
    else if (name !== 'say' && name !== 'action') texts.set(name, bilingualText)
    else if (currentPart === undefined) throw syntaxError(text('toolErrors.textOutsidePart', { name }))
    else steps[currentPart].push({ kind: name, text: bilingualText })
  }

  function readStatement(content: string): LessonStatement {
    try {
      const rules = argumentRules
      return lab === undefined ? parseStatement(clusterForms, rules, content) : parseStatement(labForms, rules, content)
    } catch (thrown) {
      throw syntaxError(SandboxError.from(thrown).fullText)
    }
  }

  function requireNumber(name: string): number {
    const value = numericSettings.get(name)
    if (value === undefined) throw syntaxError(text('toolErrors.noNumber', { name }))
    return value
  }

  function requireText(name: TextName): LessonText {
    const found = texts.get(name)
    if (found === undefined) throw syntaxError(text('toolErrors.noText', { name }))
    return found
  }

  function checkedAnswers(): typeof answers {
    if (answers.length > 1 && answers.filter(({ isRight }) => isRight).length === 1) return answers
    throw syntaxError(text('toolErrors.answers'))
  }

  function requirePart(name: LessonPart): Lesson['parts'][LessonPart] {
    const [firstStep, ...laterSteps] = steps[name]
    if (firstStep?.kind === 'say') return { say: firstStep.text, steps: laterSteps }
    throw syntaxError(text('toolErrors.partStart', { name }))
  }

  function untranslated(name: TextName): SandboxError {
    return syntaxError(text('toolErrors.untranslated', { name }))
  }

  function syntaxError(problem: Sentences | string): SandboxError {
    return new SandboxError('LESSON_SYNTAX', text('toolErrors.lessonLine', { line, lessonId, problem }), {
      details: { lessonId, line },
    })
  }
}
