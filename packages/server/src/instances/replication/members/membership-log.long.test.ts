import { expect, test } from 'vitest'
import { testNodes } from '../../../testing/instances/replication-harness.ts'

/** Three connected nodes. `linesAt` returns the new lines in the log of a node. */
function setUp() {
  const it = testNodes()
  const names = ['a', 'b', 'c']
  const [a, b, c] = names.map((name) => it.start(name, names))
  if (!a || !b || !c) throw new Error('three nodes')
  it.run(8_000)
  const read = new Map<unknown, number>()
  const linesAt = ({ logged }: typeof a) => {
    const lines = logged.slice(read.get(logged) ?? 0)
    read.set(logged, logged.length)
    return lines
  }
  return { ...it, a, b, c, linesAt }
}

const facts = (member: string) => `{"member":"${member}","address":"${member}.test:7400"}`
const admitted = (member: string) =>
  `info: admitted a node {"member":"${member}","address":"${member}.test:7400","from":"${member}.test:7400"}`
const synchronized = (member: string, counts: object) =>
  `info: synchronized with a lost node that is back ${JSON.stringify({ member, ...counts })}`

test('logs each joining node once, with its address', () => {
  const it = setUp()
  expect(it.linesAt(it.a).toSorted()).toEqual([admitted('b'), admitted('c')])
  it.run(60_000)
  expect(it.linesAt(it.a)).toEqual([])
})

test('logs a lost node, and its return as the same process', () => {
  const it = setUp()
  it.linesAt(it.a)
  for (const other of ['a', 'b']) {
    it.links.cut('c', other)
    it.links.cut(other, 'c')
  }
  it.run(20_000)
  expect(it.linesAt(it.a)).toEqual([`info: a node is lost ${facts('c')}`])
  it.links.healAll()
  it.run(20_000)
  expect(it.linesAt(it.a)).toEqual([
    `info: a lost node is back ${facts('c')}`,
    synchronized('c', { received: 0, sent: 0, removed: 0 }),
  ])
})

test('logs how many instances a lost node and this node had missed of each other', () => {
  const it = setUp()
  for (const id of ['both', 'ended']) it.a.register(id)
  it.run(1_000)
  for (const other of ['a', 'b']) {
    it.links.cut('c', other)
    it.links.cut(other, 'c')
  }
  it.run(8_000)
  for (const id of ['a1', 'a2', 'a3']) it.a.register(id)
  for (const id of ['c1', 'c2']) it.c.register(id)
  it.c.plane.cancel({ env: 'default', service: 'web', id: 'ended' })
  for (const node of [it.a, it.c]) it.linesAt(node)
  it.links.healAll()
  it.run(20_000)
  expect(it.linesAt(it.a)).toContain(synchronized('c', { received: 2, sent: 3, removed: 1 }))
  expect(it.linesAt(it.c)).toContain(synchronized('a', { received: 3, sent: 2, removed: 0 }))
})

test('logs the end of a sync during constant changes', () => {
  const it = setUp()
  it.c.process.stall()
  it.run(8_000)
  it.c.process.resume()
  it.linesAt(it.a)
  for (let at = 0; at < 3_000; at += 1) {
    it.a.register(`i${at}`)
    it.run(2)
  }
  expect(it.linesAt(it.a).join()).toContain('synchronized with a lost node')
})

test('logs a node that crashed and was started again, but not its former process', () => {
  const it = setUp()
  it.linesAt(it.a)
  it.c.process.kill()
  it.run(10_000)
  expect(it.linesAt(it.a)).toEqual([`info: a node is lost ${facts('c')}`])
  it.start('c', ['a', 'b'])
  it.run(20_000)
  const nothing = { received: 0, sent: 0, removed: 0 }
  expect(it.linesAt(it.a)).toEqual([admitted('c'), synchronized('c', nothing)])
})

test('logs a node that leaves, and its return', () => {
  const it = setUp()
  it.linesAt(it.a)
  it.c.replicator.leave(() => {
    it.c.process.kill()
  })
  it.run(10_000)
  expect(it.linesAt(it.a)).toEqual([`info: a node left ${facts('c')}`])
  const next = it.start('c', ['a', 'b'])
  it.run(20_000)
  expect(it.linesAt(it.a)).toEqual([admitted('c')])
  // It has received the tombstone of its former process, which is not a removal.
  expect(it.linesAt(next).toSorted()).toEqual([admitted('a'), admitted('b')])
})

test('logs a removal at the other nodes, and at the removed one', () => {
  const it = setUp()
  for (const node of [it.a, it.b, it.c]) it.linesAt(node)
  it.a.replicator.remove('c')
  it.run(10_000)
  // The route logs the request at `a`.
  expect(it.linesAt(it.a)).toEqual([])
  expect(it.linesAt(it.b)).toEqual([
    `info: a node was removed {"member":"c","address":"c.test:7400","at":"a"}`,
  ])
  expect(it.linesAt(it.c)).toEqual([
    expect.stringContaining('this node was removed from the cluster'),
  ])
})
