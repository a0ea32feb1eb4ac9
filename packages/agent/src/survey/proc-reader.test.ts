import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ProcTree, listenLine } from '../testing/proc-tree.ts'
import { parseListeners } from './proc-net.ts'
import { procReader } from './proc-reader.ts'

function lines(count: number, st: string): string {
  return Array.from({ length: count }, (_, at) =>
    listenLine(at, { local: '0100007F:1F90', inode: String(at + 1), st }),
  ).join('')
}

test('reads any number of listening sockets', () => {
  using tree = new ProcTree()
  tree.write('net/tcp', lines(3_000, '0A'))

  const table = procReader(tree.root).listenerTable('net/tcp') ?? ''
  expect(parseListeners(table)).toHaveLength(3_000)
})

test('stops reading at the connections', () => {
  using tree = new ProcTree()
  tree.write('net/tcp', lines(600, '0A') + lines(20_000, '01'))

  const table = procReader(tree.root).listenerTable('net/tcp') ?? ''
  expect(parseListeners(table)).toHaveLength(600)
  expect(table.length).toBeLessThan(110_000)
})

test('skips half-open connections that older kernels list among the listening sockets', () => {
  using tree = new ProcTree()
  tree.write('net/tcp', lines(1, '0A') + lines(300, '03') + lines(1, '0A'))

  const table = procReader(tree.root).listenerTable('net/tcp') ?? ''
  expect(parseListeners(table)).toHaveLength(2)
})

test('returns undefined for a missing file, and for a wrong type', () => {
  using tree = new ProcTree()
  tree.write('7/comm', 'srv\n')
  const proc = procReader(tree.root)

  expect(proc.text('8/comm')).toBeUndefined()
  expect(proc.names('8/fd')).toBeUndefined()
  expect(proc.names('7/comm')).toBeUndefined()
  expect(proc.link('7/comm')).toBeUndefined()
  expect(procReader(join(tree.root, 'none')).listenerTable('net/tcp')).toBeUndefined()
})

test('does not hide a programming error', () => {
  using tree = new ProcTree()
  expect(() => procReader(tree.root).text('')).toThrow('EISDIR')
})
