/**
 * CodeMirror, set up for the value of a key. It is large, so load this file with `import()`.
 *
 * @module
 */

import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { json } from '@codemirror/lang-json'
import { yaml } from '@codemirror/lang-yaml'
import { bracketMatching, indentUnit, StreamLanguage } from '@codemirror/language'
import { properties } from '@codemirror/legacy-modes/mode/properties'
import { toml } from '@codemirror/legacy-modes/mode/toml'
import { xml } from '@codemirror/legacy-modes/mode/xml'
import { openSearchPanel, search, searchKeymap } from '@codemirror/search'
import {
  Compartment,
  EditorState,
  StateEffect,
  StateField,
  type Extension,
} from '@codemirror/state'
import {
  Decoration,
  EditorView,
  keymap,
  lineNumbers,
  highlightActiveLine,
  highlightSpecialChars,
  highlightTrailingWhitespace,
  type DecorationSet,
} from '@codemirror/view'
import type { KeyFormat, SyntaxFault } from '@rollcall/protocol'
import { stateOf, textOf } from '../../../model/exact-text.ts'
import { lookAlikeMarks, markingLookAlikes, replacingLookAlikes } from './look-alike-marks.ts'
import { theme } from './theme.ts'

export interface CodeViewState {
  readonly text: string
  readonly isEditing: boolean
}

/** A position in the text. Lines and columns are counted from 1. */
export interface Place {
  readonly line: number
  readonly column?: number
}

const LANGUAGES: Readonly<Record<KeyFormat, Extension>> = {
  json: json(),
  yaml: yaml(),
  properties: StreamLanguage.define(properties),
  xml: StreamLanguage.define(xml),
  toml: StreamLanguage.define(toml),
}
const language = new Compartment()

const setFault = StateEffect.define<DecorationSet>()
const fault = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (marks, { changes, effects }) =>
    effects.find((effect) => effect.is(setFault))?.value ?? marks.map(changes),
  provide: (field) => [
    EditorView.decorations.from(field),
    EditorView.contentAttributes.from(field, ({ size }) => ({ 'aria-invalid': String(size > 0) })),
  ],
})

/**
 * Handles typing over a selection. Chromium would copy the colour of the replaced text into an
 * attribute, which the content security policy forbids.
 */
const typeOverSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    const { selection, readOnly } = view.state
    if (inputType !== 'insertText' || data === null || selection.main.empty || readOnly)
      return false
    view.dispatch(view.state.replaceSelection(data), {
      userEvent: 'input.type',
      scrollIntoView: true,
    })
    return true
  },
})

/** Tab has no binding, so it moves the focus as everywhere else. */
const BASICS: Extension = [
  lineNumbers(),
  highlightActiveLine(),
  // CodeMirror would read U+FFFF from the page as a line end.
  highlightSpecialChars({ addSpecialChars: /[\uFFFF]/ }),
  // In the properties format, trailing whitespace is part of the value.
  highlightTrailingWhitespace(),
  history(),
  bracketMatching(),
  search({ top: true }),
  keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]),
  EditorView.lineWrapping,
  typeOverSelection,
  fault,
  lookAlikeMarks,
  theme,
]

export class CodeView {
  readonly #view: EditorView
  readonly #onChange: () => void
  #format: KeyFormat | undefined

  constructor(host: HTMLElement, onChange: () => void) {
    // Outside a shadow root, CodeMirror adds a <style>, which the content security policy forbids.
    const root = host.attachShadow({ mode: 'open' })
    this.#view = new EditorView({ root, parent: root })
    this.#onChange = onChange
  }

  get text(): string {
    return textOf(this.#view.state)
  }

  /** Replaces the text and forgets the edits. The cursor and the scroll position stay. */
  show({ text, isEditing }: CodeViewState): void {
    const view = this.#view
    const effects = view.scrollSnapshot()
    const { head } = view.state.selection.main
    const attributes = {
      'aria-label': 'Value',
      tabindex: '0',
      inputmode: isEditing ? 'text' : 'none',
    }
    const state = stateOf(text, [
      BASICS,
      language.of(this.#format ? LANGUAGES[this.#format] : []),
      indentUnit.of(/^(?:\t| {2,8})(?=\S)/m.exec(text)?.[0] ?? '  '),
      EditorState.readOnly.of(!isEditing),
      EditorView.contentAttributes.of(attributes),
      EditorView.updateListener.of(({ docChanged }) => docChanged && this.#onChange()),
    ])
    view.setState(state)
    view.dispatch({ selection: { anchor: Math.min(head, state.doc.length) }, effects })
  }

  highlight(format: KeyFormat | undefined): void {
    this.#format = format
    this.#view.dispatch({ effects: language.reconfigure(format ? LANGUAGES[format] : []) })
  }

  /** Shows a syntax error below its line, or removes the error if `found` is undefined. */
  mark(found: SyntaxFault | undefined): void {
    const marks = found
      ? Decoration.line({
          class: found.isSpringOnly ? 'cm-warning' : '',
          attributes: { 'data-fault': `Column ${found.column}: ${found.reason}` },
        }).range(this.#positionOf({ line: found.line }))
      : []
    this.#view.dispatch({ effects: setFault.of(Decoration.set(marks)) })
  }

  /** Marks the characters that only look like the syntax of `format`. Undefined removes the marks. */
  markLookAlikes(format: KeyFormat | undefined): void {
    this.#view.dispatch(markingLookAlikes(this.#view.state.doc, format))
  }

  replaceLookAlikes(format: KeyFormat): void {
    this.#view.dispatch(replacingLookAlikes(this.#view.state.doc, format))
    this.#view.focus()
  }

  /** Focuses the editor, and moves the cursor to `place` if it is given. */
  focus(place?: Place): void {
    this.#view.focus()
    if (!place) return
    const anchor = this.#positionOf(place)
    const effects = EditorView.scrollIntoView(anchor, { y: 'center' })
    this.#view.dispatch({ selection: { anchor }, effects })
  }

  find(): void {
    openSearchPanel(this.#view)
  }

  destroy(): void {
    this.#view.destroy()
  }

  /**
   * Clamps the place to the document, because the text may have changed since the place was found.
   */
  #positionOf({ line, column = 1 }: Place): number {
    const { doc } = this.#view.state
    const { from, to } = doc.line(Math.max(1, Math.min(line, doc.lines)))
    return Math.min(from + column - 1, to)
  }
}
