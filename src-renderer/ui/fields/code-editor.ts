import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands'
import { javascriptLanguage } from '@codemirror/lang-javascript'
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting, syntaxTree } from '@codemirror/language'
import { linter, type Diagnostic } from '@codemirror/lint'
import { EditorView, keymap, lineNumbers } from '@codemirror/view'
import { tags } from '@lezer/highlight'

export interface CodeEditorOptions {
  readonly code: string
  /** The label for screen readers. */
  readonly label: string
  /** The message shown at the first syntax error. */
  readonly syntaxMessage: string
  readonly onChange: () => void
}

const theme = EditorView.theme({
  '&': { height: '100%', color: 'var(--color-text)', fontSize: '12px' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--font-mono)', lineHeight: '18px' },
  '.cm-content': { caretColor: 'var(--color-text)' },
  '.cm-gutters': {
    border: 'none',
    paddingRight: '8px',
    background: 'var(--color-canvas)',
    color: 'var(--color-text-muted)',
  },
  '.cm-tooltip': { borderColor: 'var(--color-line)', background: 'var(--color-raised)' },
  '&.cm-focused .cm-matchingBracket': { background: 'var(--color-selected)' },
  // The default underline is an image, which the page is not allowed to load.
  '.cm-lintRange-error': { backgroundImage: 'none', textDecoration: 'underline wavy var(--color-alarm)' },
})
const highlightStyle = HighlightStyle.define([
  { tag: tags.comment, color: 'var(--color-text-muted)' },
  { tag: tags.keyword, color: 'var(--color-accent)' },
])

/** Returns the first syntax error that the editor's parser finds, because browsers do not report its position. */
function firstSyntaxError({ state }: EditorView, message: string): readonly Diagnostic[] {
  const errors: Diagnostic[] = []
  syntaxTree(state).iterate({
    enter: ({ type, from, to }) => {
      if (type.isError) errors.push({ from, to, severity: 'error', message })
    },
  })
  return errors.slice(0, 1)
}

/**
 * Creates a JavaScript editor in an element; call its `destroy` when done. Give the element `data-typing`, so that
 * typing triggers no shortcuts. CodeMirror is large: only lazily loaded components may import this file.
 */
export function createCodeEditor(container: HTMLElement, options: CodeEditorOptions): EditorView {
  const { code, label, syntaxMessage, onChange } = options
  // CodeMirror injects styles, which the page's content security policy allows only in a shadow tree.
  const root = container.shadowRoot ?? container.attachShadow({ mode: 'open' })
  return new EditorView({
    doc: code,
    root,
    parent: root,
    extensions: [
      lineNumbers(),
      history(),
      indentOnInput(),
      bracketMatching(),
      javascriptLanguage,
      linter((editor) => firstSyntaxError(editor, syntaxMessage)),
      theme,
      syntaxHighlighting(highlightStyle),
      keymap.of([...defaultKeymap, ...historyKeymap, indentWithTab]),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
      // A browser moves the cursor to the top when the editor gets the focus. CodeMirror restores it only within 200
      // ms, which a busy page misses, so restore it here.
      EditorView.domEventObservers({ focus: (_event, editor) => editor.focus() }),
      EditorView.updateListener.of(({ docChanged }) => {
        if (docChanged) onChange()
      }),
    ],
  })
}

/** Moves the cursor and the focus to a line, numbered from 1. */
export function showCodeLine(editor: EditorView, line: number): void {
  const anchor = editor.state.doc.line(Math.min(line, editor.state.doc.lines)).from
  editor.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) })
  editor.focus()
}
