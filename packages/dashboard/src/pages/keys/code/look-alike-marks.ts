/**
 * Marks and replaces the characters in the editor that only look like syntax.
 *
 * @module
 */

import { StateEffect, StateField, type Text, type TransactionSpec } from '@codemirror/state'
import { Decoration, EditorView, type DecorationSet } from '@codemirror/view'
import { lookAlikesIn, type KeyFormat } from '@rollcall/protocol'

const MARK = Decoration.mark({ class: 'cm-lookAlike' })
const setMarks = StateEffect.define<DecorationSet>()

export const lookAlikeMarks: StateField<DecorationSet> = StateField.define({
  create: () => Decoration.none,
  update: (marks, { changes, effects }) =>
    effects.find((effect) => effect.is(setMarks))?.value ?? marks.map(changes),
  provide: (field) => EditorView.decorations.from(field),
})

/** Returns the transaction that renews the marks. Without a format, it removes them. */
export function markingLookAlikes(doc: Text, format: KeyFormat | undefined): TransactionSpec {
  const found = format ? lookAlikesIn(format, doc.toString()) : []
  return {
    effects: setMarks.of(Decoration.set(found.map(({ offset }) => MARK.range(offset, offset + 1)))),
  }
}

export function replacingLookAlikes(doc: Text, format: KeyFormat): TransactionSpec {
  const found = lookAlikesIn(format, doc.toString())
  return {
    changes: found.map(({ offset, replacement }) => ({
      from: offset,
      to: offset + 1,
      insert: replacement,
    })),
  }
}
