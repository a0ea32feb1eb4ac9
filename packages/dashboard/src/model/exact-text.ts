/**
 * Passes a text through the editor without changing the parts that the user did not edit.
 *
 * CodeMirror's document contains only line feeds. The editor state therefore records the byte-order
 * mark, the most common line ending, and the position of every other line ending. An undo restores
 * these line endings too.
 *
 * @module
 */

import { invertedEffects } from '@codemirror/commands'
import {
  EditorState,
  StateEffect,
  StateField,
  type ChangeDesc,
  type Extension,
} from '@codemirror/state'

/** A line end that differs from the usual one, with the position of its line feed in the document. */
type OddEnd = readonly [at: number, end: string]

interface Spelling {
  readonly bom: string
  readonly usualEnd: string
  /** Sorted by position. */
  readonly oddEnds: readonly OddEnd[]
}

const BOM = '\uFEFF'
const LINE_END = /\r\n?|\n/g

const restore = StateEffect.define<readonly OddEnd[]>({
  map: (ends, changes) => moved(ends, changes).kept,
})

const spelling = StateField.define<Spelling>({
  create: () => spellingOf(''),
  update(before, { changes, effects, docChanged }) {
    if (!docChanged) return before
    const restored = effects.flatMap((effect) => (effect.is(restore) ? effect.value : []))
    const oddEnds = [...moved(before.oddEnds, changes).kept, ...restored]
    return { ...before, oddEnds: oddEnds.sort(([left], [right]) => left - right) }
  },
})

const restoreOnUndo = invertedEffects.of(({ startState, changes }) => {
  const { deleted } = moved(startState.field(spelling).oddEnds, changes)
  return deleted.length > 0 ? [restore.of(deleted)] : []
})

export function stateOf(text: string, extensions: Extension): EditorState {
  const found = spellingOf(text)
  return EditorState.create({
    doc: text.slice(found.bom.length),
    extensions: [spelling.init(() => found), restoreOnUndo, extensions],
  })
}

/** Returns the text to save. New lines have the line end that most lines of the original had. */
export function textOf(state: EditorState): string {
  const { bom, usualEnd, oddEnds } = state.field(spelling)
  const odd = new Map(oddEnds)
  return bom + state.doc.toString().replaceAll('\n', (_, at: number) => odd.get(at) ?? usualEnd)
}

function spellingOf(text: string): Spelling {
  const bom = text.startsWith(BOM) ? BOM : ''
  const counts = new Map([['\n', 0]])
  let omitted = bom.length
  const ends = Array.from(text.matchAll(LINE_END), ({ 0: end, index }): OddEnd => {
    const at = index - omitted
    omitted += end.length - 1
    counts.set(end, (counts.get(end) ?? 0) + 1)
    return [at, end]
  })
  const [usualEnd] = [...counts].reduce((most, next) => (next[1] > most[1] ? next : most))
  return { bom, usualEnd, oddEnds: ends.filter(([, end]) => end !== usualEnd) }
}

/**
 * Maps line endings through `changes`. `kept` has the new positions of the remaining line endings,
 * and `deleted` has the old positions of the removed line endings.
 */
function moved(ends: readonly OddEnd[], changes: ChangeDesc): Record<'kept' | 'deleted', OddEnd[]> {
  const gaps: { readonly from: number; readonly to: number; readonly shift: number }[] = []
  changes.iterGaps((from, after, length) =>
    gaps.push({ from, to: from + length, shift: after - from }),
  )
  const [kept, deleted]: [OddEnd[], OddEnd[]] = [[], []]
  let next = 0
  for (const [at, end] of ends) {
    while (at >= (gaps[next]?.to ?? Infinity)) next += 1
    const gap = gaps[next]
    if (gap && at >= gap.from) kept.push([at + gap.shift, end])
    else deleted.push([at, end])
  }
  return { kept, deleted }
}
