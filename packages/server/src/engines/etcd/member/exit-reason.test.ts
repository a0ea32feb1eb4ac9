import { expect, test } from 'vitest'
import { ExitReason } from './exit-reason.ts'

function wordsOf(...lines: readonly (string | Readonly<Record<string, unknown>>)[]): ExitReason {
  const words = new ExitReason()
  for (const line of lines) words.add(typeof line === 'string' ? line : JSON.stringify(line))
  return words
}

const lost = { level: 'warn', msg: 'lost the connection', error: 'EOF' }

test('the reason is the last fatal line, even if others follow', () => {
  const fatal = { level: 'fatal', msg: 'discovery failed', error: 'walpb: crc mismatch' }
  expect(wordsOf(lost, fatal, lost).reason).toBe('walpb: crc mismatch')
  expect(wordsOf(fatal, 'panic: out of range', lost, 'goroutine 1').reason).toBe('out of range')
  expect(wordsOf({ level: 'panic', msg: 'log is behind' }, lost).reason).toBe('log is behind')
})

test('without a fatal line, the reason is the last error', () => {
  const flags = { level: 'warn', msg: 'failed to verify flags', error: 'expected IP in URL' }
  expect(wordsOf(lost, flags, { level: 'warn', msg: 'no error' }, 'null', '7').reason).toBe(
    'expected IP in URL',
  )
  expect(wordsOf('').reason).toBeUndefined()
})

test('recognizes that the cluster has removed this member, but not that it removed another', () => {
  const error = 'the member has been permanently removed from the cluster'
  expect(wordsOf({ level: 'warn', msg: 'server error', error }, lost).isRemoved).toBe(true)
  const other = `failed to dial 1f on stream (${error})`
  expect(wordsOf({ level: 'warn', msg: 'lost a peer', error: other }).isRemoved).toBe(false)
})

test('recognizes a log that removes the last voter', () => {
  expect(wordsOf(lost, 'panic: removed all voters', 'goroutine 1').hasNoVoters).toBe(true)
  expect(wordsOf('panic: out of range').hasNoVoters).toBe(false)
  expect(wordsOf().hasNoVoters).toBe(false)
})

test('reports a full disk, whatever failed because of it', () => {
  const words = new ExitReason()
  const error = 'write /data/0.wal: no space left on device'
  words.add(JSON.stringify({ level: 'warn', msg: 'failed to preallocate', error }))
  words.add(JSON.stringify({ level: 'fatal', msg: 'failed to create WAL' }))
  expect(words.isDiskFull).toBe(true)
  expect(wordsOf('panic: write db: disk quota exceeded').isDiskFull).toBe(true)
  expect(wordsOf(lost, 'no JSON').isDiskFull).toBe(false)
})

test.each([
  [
    { level: 'fatal', error: 'membership: too many learner members in cluster' },
    'run etcd 3.5.32 or a later 3.5 on all nodes, and then restart each node once more',
  ],
  ['panic: not implemented', 'run etcd 3.5 on all nodes'],
  [
    {
      level: 'fatal',
      msg: 'invalid downgrade; server version is lower than determined cluster version',
    },
    'use the release of etcd that the other members run',
  ],
])('names the way out of a failed change of the version (%#)', (line, way) => {
  expect(wordsOf(lost, line).reason).toContain(way)
})

test('does not blame the version for a second node that wants to join', () => {
  const error = 'membership: too many learner members in cluster'
  expect(wordsOf({ level: 'warn', error }).reason).toBe(error)
})
