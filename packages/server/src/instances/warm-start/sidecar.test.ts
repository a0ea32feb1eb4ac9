import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { registrantOf } from '../record/registrant.ts'
import { setUp } from './testing/set-up.ts'

/** A node with an instance from a newer release. */
async function setUpNewer() {
  const disk = setUp()
  const node = disk.node()
  node.register('a')
  node.register('b')
  const entry = node.entry()
  const content = entry?.record.content
  if (!entry || !content) throw new Error('the instance is missing')
  node.plane.core.write(entry, {
    content: {
      ...content,
      contentVersion: node.plane.core.stamps.next(),
      unknownFacts: ['eu', null],
    },
  })
  await node.stop()
  const restart = async () => {
    const next = disk.node()
    await next.load()
    return next
  }
  return { ...disk, node, restart }
}

test('facts of a newer release survive a restart, and the first release can read the main file', async () => {
  const { names, bytes, restart } = await setUpNewer()
  expect(names()).toEqual(['instances-later-facts.ndjson', 'instances.ndjson'])
  const lines = bytes().toString().split('\n').slice(1, 3)
  const fields = lines.map((line) => (JSON.parse(line) as unknown[][])[5]?.length)
  expect(fields).toEqual([16, 14])
  const next = await restart()
  expect(next.entry()?.record.content?.unknownFacts).toEqual(['eu', null])
  expect(next.entry({ id: 'b' })?.record.content?.unknownFacts).toEqual([])
})

test('the reason for a status survives a restart', async () => {
  const { node, restart } = await setUpNewer()
  node.register('a', 'web', { status: 'down', statusReason: 'no database' })
  await node.stop()
  expect((await restart()).entry()?.record.content?.statusReason).toBe('no database')
})

test.each([
  { protocol: 'native', principal: 'pay', address: 'fd00::5' },
  { protocol: 'bilibili', address: '10.0.0.5' },
  { protocol: 'sentinel' },
] as const)('the registrant survives a restart without a sidecar: %j', async (registrant) => {
  const disk = setUp()
  const [node, next] = [disk.node(), disk.node()]
  const ref = { env: 'default', service: 'web', id: 'a' }
  node.plane.register({ ref, facts: { addresses: [] }, ...registrant })
  node.plane.set(ref, { statusOverride: 'down' }, { principal: 'ops' })
  await node.stop()
  expect(disk.names()).toEqual(['instances.ndjson'])
  await next.load()
  const { content, override } = next.plane.instance(ref).instance.record
  expect([registrantOf(content), override?.principal]).toEqual([registrant, 'ops'])
})

test('ignores facts for another version of the content', async () => {
  const { node, path, restart } = await setUpNewer()
  const older = readFileSync(path('instances-later-facts.ndjson'))
  node.register('a', 'web', { version: '2' })
  await node.stop()
  writeFileSync(path('instances-later-facts.ndjson'), older)
  const next = await restart()
  expect(next.entry()?.record.content).toMatchObject({ version: '2', unknownFacts: [] })
})

test('the journal keeps the facts until the sidecar has them', async () => {
  const { path, restart } = await setUpNewer()
  const node = await restart()
  node.register('c', 'web', { status: 'down', statusReason: 'no database' })
  // A folder cannot be replaced, so the write ends between the two files.
  rmSync(path('instances-later-facts.ndjson'))
  mkdirSync(path('instances-later-facts.ndjson'))
  await node.stop()
  expect((await restart()).entry({ id: 'c' })?.record.content?.statusReason).toBe('no database')
})

test('removes the sidecar when no instance needs it', async () => {
  const { node, names } = await setUpNewer()
  node.register('a', 'web', { version: '2' })
  await node.stop()
  expect(names()).toEqual(['instances.ndjson'])
})

test('a damaged sidecar only loses its facts', async () => {
  const { path, restart } = await setUpNewer()
  const whole = readFileSync(path('instances-later-facts.ndjson'), 'utf8')
  writeFileSync(path('instances-later-facts.ndjson'), whole.replace('eu', 'us'))
  const next = await restart()
  expect(next.ids()).toEqual(['a', 'b'])
  expect(next.entry()?.record.content?.unknownFacts).toEqual([])
  expect(next.lines.filter((line) => line.startsWith('warn'))).toHaveLength(1)
})
