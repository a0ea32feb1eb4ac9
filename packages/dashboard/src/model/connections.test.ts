import type { ObservedPeer } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { connectionRows, removalWarning } from './connections.ts'

const link = (port: number, outcome: 'reached' | 'timed_out' = 'reached') => ({
  address: `h:${port}`,
  outcome,
  forMs: 0,
})
const peer = (id: string, links: Partial<ObservedPeer> = {}): ObservedPeer => ({
  id,
  url: '',
  state: 'heard',
  lagMs: 0,
  ...links,
})

test('has a row for each node, and shows only the ports that fail', () => {
  const both = { http: link(7070), raft: link(7071) }
  const unknown = { isReached: undefined, text: 'no report' }
  expect(
    connectionRows([
      { node: 'b', peers: [peer('a', both), peer('c')] },
      { node: 'a', peers: [peer('b', { ...both, raft: link(7071, 'timed_out') })] },
    ]),
  ).toEqual([
    {
      node: 'a',
      cells: [
        undefined,
        { isReached: false, text: 'timed out', detail: 'port 7071' },
        { text: 'not tried' },
      ],
    },
    {
      node: 'b',
      cells: [
        { isReached: true, text: 'reached', detail: 'ports 7070, 7071' },
        undefined,
        { text: 'not tried' },
      ],
    },
    { node: 'c', cells: [unknown, unknown, undefined] },
  ])
})

test('warns of a removal unless the nodes were examined and none has an answer of the node', () => {
  expect(removalWarning('a', undefined)).toContain('may be running')
  expect(removalWarning('a', { running: ['a', 'b'] })).toMatch(/^a is running/)
  expect(removalWarning('a', { running: ['b'] })).toContain('behind closed ports looks the same')
})
