import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { TokenUses } from '../../security/index.ts'
import { accessText, ChangingAccess } from '../../testing/security/access.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { openRootToken } from './root-token.ts'
import { TokenUseFile } from './token-use-file.ts'

const textOf = (names: string[]) => accessText(Object.fromEntries(names.map((name) => [name, []])))

async function setUp() {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-root-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const { log, lines } = recordingLog()
  /** Starts and stops a node whose access file has these principals. Their tokens are their names. */
  const run = async (token: string | undefined, ...names: string[]) => {
    const access = new ChangingAccess(textOf(names))
    const root = await openRootToken({ config: { token }, folder, access, log })
    const clock = new FakeClock()
    const uses = new TokenUses({ node: 'n1', file: access, clock })
    const stored = new TokenUseFile({ folder, uses, clock, log })
    await stored.read()
    await start(stored)[Symbol.asyncDispose]()
    return { access, root }
  }
  return { run, lines, folder }
}

test('a node refuses to start with the token of a principal, until that is corrected', async () => {
  const { run } = await setUp()
  await expect(run('pay', 'pay', 'shop')).rejects.toMatchObject({
    code: 'invalid_argument',
    message: expect.stringContaining('the principal "pay"'),
    details: { field: 'token' },
  })
  expect((await run(undefined, 'pay', 'shop')).root).toBeUndefined()
  expect((await run('own', 'pay', 'shop')).root).toMatchObject({ problem: undefined })
})

test('a removed token does not become root, however many starts later', async () => {
  const { run } = await setUp()
  await run('own', 'pay', 'shop')
  await expect(run('pay', 'shop')).rejects.toThrow('was once a token in the access file')
  await run('own', 'shop')
  await run('own', 'shop')
  await expect(run('pay', 'shop')).rejects.toThrow('was once a token in the access file')
})

test('a removed token does not become root after the node has failed to store its file', async () => {
  const { run, folder } = await setUp()
  await run('own', 'pay', 'shop')
  const obstacle = join(folder, 'token-uses.ndjson.new')
  await mkdir(obstacle)
  await run('own', 'shop')
  await run('own', 'shop')
  await expect(run('pay', 'shop')).rejects.toThrow('was once a token in the access file')

  await rm(obstacle, { recursive: true })
  await run('own', 'shop')
  expect(await readdir(folder)).toEqual(['token-uses.ndjson'])
  await expect(run('pay', 'shop')).rejects.toThrow('was once a token in the access file')
})

test('a running node disables its root token when a principal gets it, and logs that once', async () => {
  const { run, lines } = await setUp()
  const { access, root } = await run('own', 'pay')
  access.write(textOf(['pay', 'shop']))
  expect(lines).toEqual([])
  access.write(textOf(['pay', 'own']))
  access.write(textOf(['pay']))
  expect(root?.problem).toContain('the principal "own"')
  expect(lines).toEqual([expect.stringMatching(/^error: disabled the root token .*principal/)])
})
