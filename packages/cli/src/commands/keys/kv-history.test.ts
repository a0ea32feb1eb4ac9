import { expect, test } from 'vitest'
import type { AppSetUp } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'

type Memory = ReturnType<NonNullable<AppSetUp['memoryOf']>>

const WARNING = expect.stringMatching(/did not record the last change of "a".* may be missing/)

/** Runs `kv` commands after a recorded put of v1. The memory is full during those that end with `!`. */
async function afterCommands(lines: string) {
  let isFull = false
  const memory = { refuses: () => isFull, check: () => undefined }
  const r = await openRegistry({ memoryOf: () => memory as unknown as Memory })
  const kv = (line: string) => r.run(['kv', ...line.split(' ')])
  for (const line of ['retention set a', 'put a v1', ...lines.split(', ')]) {
    isFull = line.endsWith('!')
    await kv(line.replace('!', ''))
  }
  isFull = false
  return { ...r, kv }
}

test.each([
  ['put a v2!, put a v3!', 'v1', [WARNING]],
  ['put a v2!, delete a!', 'v1', [WARNING]],
  ['put a v2, put a v3', 'v2', []],
  ['put a v2!, put a v3', 'v2', []],
  ['put a v2!, delete a', 'v2', []],
])('after "%s", a rollback restores %s, and warns only of a gap', async (lines, value, err) => {
  await using r = await afterCommands(lines)

  expect(await r.kv('rollback a')).toMatchObject({ code: 0, err })
  expect((await r.kv('get a')).bytes.toString()).toBe(value)
})

test('a rollback to a chosen version does not warn of a gap', async () => {
  await using r = await afterCommands('put a v2!, put a v3!')
  const { versions } = r.t.catalog.catalog.kvHistory.of('a')

  expect(await r.kv(`rollback a --to ${versions[1]?.revision}`)).toMatchObject({ code: 0, err: [] })
})
