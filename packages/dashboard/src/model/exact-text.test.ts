import { history, isolateHistory, redo, undo } from '@codemirror/commands'
import type { EditorState, StateCommand } from '@codemirror/state'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { stateOf, textOf } from './exact-text.ts'

const ENDS = ['\n', '\r\n', '\r']
const textFrom = (...units: string[]) =>
  fc.string({ unit: fc.constantFrom(...units), maxLength: 30 })
const original = textFrom(...ENDS, ...ENDS, 'a', ' ', '\t', '\0', '\uFEFF', '\u2028', 'ö', '😀')
/** Several changes at once, as of "replace all". */
const step = fc.array(fc.tuple(fc.nat(), fc.nat(4), textFrom('x', '\n')), {
  minLength: 1,
  maxLength: 3,
})
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never

function run(command: StateCommand, state: EditorState): EditorState {
  let next = state
  command({ state, dispatch: (done) => (next = done.state) })
  return next
}

/** Returns changes that do not overlap, the last first. */
function changesOf(picks: Step, length: number) {
  let end = length
  return picks.flatMap(([at, deleted, insert]) => {
    if (end < 0) return []
    const from = at % (end + 1)
    const to = Math.min(from + deleted, end)
    end = from - 1
    return { from, to, insert }
  })
}

test('edits change only their own characters, and each undo and redo restores all bytes', () => {
  fc.assert(
    fc.property(original, fc.array(step, { maxLength: 5 }), (text, steps) => {
      const bom = text.startsWith('\uFEFF') ? '\uFEFF' : ''
      // The model has one entry for each position of the document.
      const model: string[] = text.slice(bom.length).match(/\r\n|[^]/g) ?? []
      let state = stateOf(text, history())
      const usual = textOf(
        state.update({ changes: { from: 0, to: model.length, insert: '\n' } }).state,
      ).slice(bom.length)
      const countOf = (end: string) => model.filter((one) => one === end).length
      expect(countOf(usual)).toBe(Math.max(...ENDS.map(countOf)))
      expect(textOf(state)).toBe(text)
      const texts = [text]
      for (const picks of steps) {
        const changes = changesOf(picks, model.length)
        const done = state.update({ changes, annotations: isolateHistory.of('full') })
        if (!done.docChanged) continue
        for (const { from, to, insert } of changes)
          model.splice(
            from,
            to - from,
            ...insert.split('').map((one) => (one === '\n' ? usual : one)),
          )
        state = done.state
        texts.push(bom + model.join(''))
        expect(textOf(state)).toBe(texts.at(-1))
      }
      for (const earlier of texts.toReversed().slice(1))
        expect(textOf((state = run(undo, state)))).toBe(earlier)
      for (const later of texts.slice(1)) expect(textOf((state = run(redo, state)))).toBe(later)
    }),
  )
})

test('one undo of several deletions in a row restores each line end', () => {
  const text = 'a\nb\r\nc\rd\ne\r\nf\n'
  for (const isBackwards of [true, false]) {
    let state = stateOf(text, history({ newGroupDelay: Infinity }))
    while (state.doc.length > 0) {
      const from = isBackwards ? state.doc.length - 1 : 0
      state = state.update({ changes: { from, to: from + 1 }, userEvent: 'delete' }).state
    }
    expect(textOf(run(undo, state))).toBe(text)
  }
})

test('a line end that an undo has restored outlasts the next edit', () => {
  const first = stateOf('a\rb\nc\nd\r\ne\n', history())
  const undone = run(undo, first.update({ changes: { from: 1, to: 2 } }).state)
  const { state } = undone.update({ changes: { from: 4, insert: 'x' } })
  expect(textOf(state)).toBe('a\rb\nxc\nd\r\ne\n')
})

test.each([
  ['one line', '\none line'],
  ['a\r\nb\n', '\na\r\nb\n'],
  ['\uFEFFa\r\nb', '\uFEFF\r\na\r\nb'],
])('a new first line makes %j into %j', (text, expected) => {
  const { state } = stateOf(text, []).update({ changes: { from: 0, insert: '\n' } })
  expect(textOf(state.update({ selection: { anchor: 1 } }).state)).toBe(expected)
})
