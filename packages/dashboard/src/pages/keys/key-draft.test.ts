import { bytesOf } from '@rollcall/protocol'
import { expect, test, vi } from 'vitest'
import type { KeyDraft } from './key-draft.ts'
import type { KeyRead } from './read-key.ts'

// The connection to the node reads these browser globals when it is loaded.
vi.stubGlobal('location', { href: 'http://rollcall.invalid/ui/' })
vi.stubGlobal('sessionStorage', { getItem: () => null })
const { rebased } = await import('./key-draft.ts').finally(() => vi.unstubAllGlobals())

const key = 'app/config'

function config(port: number, level: string): Uint8Array {
  return bytesOf(`port=${port}\nhost=db\nuser=app\nlevel=${level}\n`)
}

function readAt(modRevision: number, value?: Uint8Array): KeyRead {
  return {
    entry: value && { key, value, createRevision: 1, modRevision },
    history: { key, keeps: 0, modRevision, versions: [] },
    flags: undefined,
  }
}

const DRAFT: KeyDraft = { key, read: readAt(1, config(80, 'info')), value: config(81, 'info') }

test('a draft stays as it is if its key has not changed', () => {
  expect(rebased(DRAFT, readAt(1, config(80, 'info')), 'edit')).toBe(DRAFT)
})

test('an edit is merged with a concurrent change of another line', () => {
  const read = readAt(2, config(80, 'debug'))

  expect(rebased(DRAFT, read, 'edit')).toEqual({
    key,
    read,
    value: config(81, 'debug'),
    original: config(80, 'info'),
    concurrent: { kind: 'merged' },
  })
})

test('after a second concurrent change, the draft still knows where the edit began', () => {
  const first = rebased(DRAFT, readAt(2, config(80, 'debug')), 'edit')

  expect(rebased(first, readAt(3, config(80, 'warn')), 'edit')).toMatchObject({
    original: config(80, 'info'),
    value: config(81, 'warn'),
  })
})

test('a rollback keeps its whole version, and reports that it replaces a concurrent change', () => {
  const read = readAt(2, config(80, 'debug'))

  expect(rebased(DRAFT, read, 'rollback')).toEqual({
    ...DRAFT,
    read,
    original: config(80, 'info'),
    concurrent: { kind: 'replaced' },
  })
})

test('offers both versions of a line that both clients have changed', () => {
  const { value, concurrent } = rebased(DRAFT, readAt(2, config(82, 'debug')), 'edit')

  expect(value).toEqual(config(81, 'debug'))
  expect(concurrent).toEqual({ kind: 'overlapping', withTheirs: config(82, 'debug') })
})

test.each([
  { kind: 'created', draft: { ...DRAFT, read: undefined }, read: readAt(2, config(80, 'info')) },
  { kind: 'deleted', draft: DRAFT, read: readAt(0) },
  { kind: 'replaced', draft: DRAFT, read: readAt(2, Uint8Array.of(0xff)) },
])('keeps the edit if a key was $kind and there is no text to merge', ({ kind, draft, read }) => {
  expect(rebased(draft, read, 'edit')).toMatchObject({ ...draft, read, concurrent: { kind } })
})
