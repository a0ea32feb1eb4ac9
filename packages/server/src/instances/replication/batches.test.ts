import { expect, test } from 'vitest'
import { keyOfId, testNodes, type TestNode } from '../../testing/instances/replication-harness.ts'
import { BATCH_RECORDS_MAX, BATCHES_IN_FLIGHT_MAX, BEAT_MS } from './constants.ts'

const NAMES = ['n1', 'n2', 'n3']
/** Long enough for nodes that start together to become ready. */
const BOOT_MS = 10_000

/** Three nodes. The link between `n1` and `n2` has been broken for six seconds. */
function setUpBrokenLink() {
  const nodes = testNodes()
  const { links, run, sent } = nodes
  const [sender, receiver] = NAMES.map((name) => nodes.start(name, NAMES)) as [TestNode, TestNode]
  run(BOOT_MS)
  links.cut('n1', 'n2')
  links.cut('n2', 'n1')
  run(6_000)
  sent.length = 0
  /** The number of records in each batch that `n1` has sent for `n2`, by its route. */
  const sizes = () => {
    const own = sent.filter(({ from }) => from === 'n1')
    return {
      direct: own.flatMap(({ to, message }) =>
        to === 'n2' && message.kind === 'batch' ? [message.records.length] : [],
      ),
      relayed: own.flatMap(({ message }) =>
        message.kind === 'relay' && message.to === 'n2' && message.message.kind === 'batch'
          ? [message.message.records.length]
          : [],
      ),
    }
  }
  return { ...nodes, sender, receiver, sizes }
}

test('sends changes only through the relay, and heartbeats on both routes', () => {
  const { sender, receiver, run, sizes } = setUpBrokenLink()
  sender.register('a')
  run(BEAT_MS)
  expect(receiver.ids()).toEqual(['a'])
  expect(sizes()).toEqual({ direct: [0], relayed: [1, 0] })
})

test('sends changes directly as soon as the direct link has acknowledged a heartbeat', () => {
  const { sender, receiver, run, sizes, links, sent } = setUpBrokenLink()
  links.healAll()
  run(BEAT_MS + 50)
  sent.length = 0
  sender.register('a')
  run(BEAT_MS)
  expect(receiver.ids()).toEqual(['a'])
  expect(sizes()).toEqual({ direct: [1, 0], relayed: [] })
})

test('a broken link does not limit the rate of the changes through the relay', () => {
  const { sender, receiver, run } = setUpBrokenLink()
  for (let count = 1; count <= 20; count += 1) {
    sender.register(`i${count}`)
    run(50)
    expect(receiver.ids()).toHaveLength(count)
  }
})

test('fills the direct window without waiting for an acknowledgement, but not that of a relay', () => {
  const { sender, run, sizes, links, sent } = setUpBrokenLink()
  links.slow('n1', 'n3', 200)
  const count = (BATCHES_IN_FLIGHT_MAX + 1) * BATCH_RECORDS_MAX
  for (let at = 0; at < count; at += 1) sender.register(`i${at}`)
  run(100)
  expect(sizes().relayed).toEqual([BATCH_RECORDS_MAX])
  const toRelay = sent.flatMap(({ from, to, message }) =>
    from === 'n1' && to === 'n3' && message.kind === 'batch' ? [message.records.length] : [],
  )
  expect(toRelay).toEqual(Array(BATCHES_IN_FLIGHT_MAX).fill(BATCH_RECORDS_MAX))
})

test('waits until a peer has a change, unless the wait is cancelled or no peer responds', () => {
  const { sender, run, links } = setUpBrokenLink()
  const done: string[] = []
  const registerAndWait = (id: string) => {
    sender.register(id)
    const entry = sender.plane.core.table.find(keyOfId(id)) ?? expect.unreachable()
    return sender.replicator.whenShipped(entry, () => void done.push(id))
  }
  registerAndWait('a')
  registerAndWait('b')()
  expect(done).toEqual([])
  run(100)
  expect(done).toEqual(['a'])
  links.cut('n1', 'n3')
  run(6_000)
  registerAndWait('c')
  expect(done).toEqual(['a', 'c'])
})
