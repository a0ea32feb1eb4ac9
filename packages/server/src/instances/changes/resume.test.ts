import { expect, test } from 'vitest'
import { setUpPlane, type PlaneHarness, type PlaneSetUp } from '../../testing/index.ts'

const WEB = { env: 'default', service: 'web' }
const HORIZON_MS = 7_200_000

function setUp(options: PlaneSetUp = {}) {
  const harness = setUpPlane(options)
  return { ...harness, resume: (token: string) => resume(harness, token) }
}

/** The sorted changes since a token, `+id` or `-id reason`, and the next token. */
function resume({ plane }: PlaneHarness, token: string) {
  const resumed = plane.resume(WEB, token)
  if (resumed.kind === 'start_over') return { startOver: resumed.reason }
  const { changed, revision } = resumed.changes
  const seen = [...changed].map(([entry, reason]) =>
    entry.isShown() ? `+${entry.id}` : `-${entry.id} ${reason}`,
  )
  return { seen: seen.toSorted(), token: plane.token(revision) }
}

const tokenOf = ({ plane }: PlaneHarness) => plane.snapshot(WEB).token

test('the latest token returns nothing, and an older one returns each later change once', () => {
  const it = setUp()
  it.register({ id: 'a' })
  const token = tokenOf(it)
  expect(it.resume(token)).toEqual({ seen: [], token })
  it.register({ id: 'b' })
  it.register({ service: 'other' })
  it.register({ id: 'b' }, { version: '2' })
  it.plane.cancel(it.ref({ id: 'a' }))
  const after = it.resume(token)
  expect(after).toEqual({ seen: ['+b', '-a cancelled'], token: tokenOf(it) })
  expect(it.resume(after.token ?? '').seen).toEqual([])
})

test('a token is valid for one service and one process of the node', () => {
  const it = setUp()
  it.register()
  const token = tokenOf(it)
  const restarted = setUp({ wallStartMs: it.clock.wallMs() + 5_000 })
  restarted.register()
  expect(resume(restarted, token)).toEqual({ startOver: 'other_node' })
  const elsewhere = setUp({ node: 'n2' })
  elsewhere.register()
  expect(resume(elsewhere, token)).toEqual({ startOver: 'other_node' })
  expect(it.resume(it.plane.token(99))).toEqual({ startOver: 'other_node' })
})

test('a token stays valid after a long stall', () => {
  const it = setUp()
  it.register()
  const token = tokenOf(it)
  it.stall(20_000)
  it.register({ id: 'b' })
  expect(it.resume(token).seen).toEqual(['+b'])
})

test('rejects an invalid token', () => {
  const it = setUp()
  const invalid = expect.objectContaining({ code: 'invalid_argument' })
  for (const text of ['', 'x', '1.2', '1.2.', 'A.1.n1', '1.2. n1', `1.2.${'n'.repeat(129)}`]) {
    expect(() => it.resume(text)).toThrow(invalid)
  }
})

test('a token that is older than the ring starts over, and the oldest in the ring does not', () => {
  const it = setUp({ limits: { changeRingSize: 10 } })
  it.register({ id: 'first' })
  const token = tokenOf(it)
  for (let at = 0; at < 10; at += 1) it.register({ id: `i${at}` })
  expect(it.resume(token).seen).toHaveLength(10)
  it.register({ id: 'last' })
  expect(it.resume(token)).toEqual({ startOver: 'too_old' })
})

test('changes of other services do not invalidate the token of a quiet service', () => {
  const it = setUp({ limits: { changeRingSize: 10 } })
  it.register()
  const token = tokenOf(it)
  for (let at = 0; at < 50; at += 1) it.register({ service: 'busy', id: `i${at}` })
  expect(it.resume(token)).toEqual({ seen: [], token })
})

test('the token of an unknown service can wait for it', () => {
  const it = setUp()
  it.register({ service: 'other' })
  const token = tokenOf(it)
  expect(it.plane.snapshot(WEB)).toMatchObject({ known: false, revision: 0 })
  expect(it.resume(token)).toEqual({ seen: [], token })
  it.register({ id: 'a' })
  expect(it.resume(token).seen).toEqual(['+a'])
})

test('reports the instances of a dropped service as removed', () => {
  const it = setUp()
  it.register({ id: 'a' })
  const token = tokenOf(it)
  it.plane.cancel(it.ref({ id: 'a' }))
  it.run(HORIZON_MS + 1_250)
  expect(it.plane.snapshot(WEB).known).toBe(false)
  expect(it.resume(token).seen).toEqual(['-a cancelled'])
})

test('reports the current state of each instance when a service was dropped and created again', () => {
  const it = setUp()
  it.register({ id: 'a' })
  it.register({ id: 'b' })
  const token = tokenOf(it)
  it.plane.cancel(it.ref({ id: 'a' }))
  it.plane.cancel(it.ref({ id: 'b' }))
  it.run(HORIZON_MS + 1_250)
  it.register({ id: 'b' })
  it.register({ id: 'c' })
  const after = it.resume(token)
  expect(after.seen).toEqual(['+b', '+c', '-a cancelled'])
  expect(it.resume(after.token ?? '').seen).toEqual([])
})

test('reports an instance once when it was dropped and registered again', () => {
  const it = setUp({ limits: { tombstonesMax: 1 } })
  it.register({ id: 'stays' })
  it.register({ id: 'a' })
  const token = tokenOf(it)
  it.plane.cancel(it.ref({ id: 'a' }))
  it.register({ id: 'b' })
  it.plane.cancel(it.ref({ id: 'b' }))
  it.register({ id: 'a' })
  expect(it.resume(token).seen).toEqual(['+a', '-b cancelled'])
})

test('a service with only tombstones returns a valid token', () => {
  const it = setUp({ limits: { changeRingSize: 10 } })
  it.register({ id: 'old' })
  it.plane.cancel(it.ref({ id: 'old' }))
  it.run(HORIZON_MS + 1_250)
  for (let at = 0; at < 5; at += 1) it.register({ service: 'other', id: `i${at}` })
  expect(() => it.plane.cancel(it.ref(), it.clock.wallMs())).toThrow('no instance')
  const token = tokenOf(it)
  expect(it.plane.snapshot(WEB)).toMatchObject({ known: true, revision: 0 })
  expect(it.resume(token)).toEqual({ seen: [], token })
  for (let at = 5; at < 40; at += 1) it.register({ service: 'other', id: `i${at}` })
  expect(it.resume(token)).toEqual({ seen: [], token })
})

test('the token of a resumption never goes back', () => {
  const it = setUp()
  it.register({ id: 'a' })
  const token = tokenOf(it)
  it.plane.cancel(it.ref({ id: 'a' }))
  it.run(HORIZON_MS + 1_250)
  expect(() => it.plane.cancel(it.ref(), it.clock.wallMs())).toThrow('no instance')
  const after = it.resume(token)
  expect(after.seen).toEqual(['-a cancelled'])
  expect(it.resume(after.token ?? '').seen).toEqual([])
})

test('a token is too old when the memory of its changes was released', () => {
  const it = setUpPlane()
  const key = { env: 'default', service: 'web' }
  const tokens = ['a', 'b', 'c'].map((id) => {
    it.register({ id })
    return it.plane.token(it.plane.revision)
  })
  const { feed } = it.plane.core

  feed.release((2 / 3) * feed.heldBytes)

  const kinds = tokens.map((token) => it.plane.resume(key, token).kind)
  expect(kinds).toEqual(['start_over', 'changes', 'changes'])
  expect([it.plane.changedSince(1), it.plane.changedSince(2)]).toEqual([undefined, [key]])
  feed.release(Infinity)
  expect(feed.heldBytes).toBe(0)
})

test('the changes count the entries that only they keep, until they are dropped', () => {
  const it = setUpPlane({ limits: { tombstonesMax: 1, changeRingSize: 4 } })
  const { feed } = it.plane.core
  it.registerMany(4)
  const plainBytes = feed.heldBytes

  for (const id of ['i0', 'i1']) it.plane.cancel(it.ref({ id }))
  expect(feed.heldBytes).toBeGreaterThan(plainBytes + 700)

  it.registerMany(3, 'later')
  expect(feed.heldBytes).toBe(plainBytes)
})
