import { silentLog, type LogFields } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { fileOf } from '../../testing/catalog/backup-files.ts'
import { setUpApp } from '../../testing/index.ts'

const TOKEN = 'hunter2'
const FILE = fileOf([{ k: 'k/a', v: 'MQ==' }])

async function setUp() {
  const lines: LogFields[] = []
  const add = (fields: LogFields, message: string) => lines.push({ ...fields, message })
  const t = await setUpApp({
    fronts: ['lodastack'],
    token: TOKEN,
    log: { ...silentLog, info: add, warn: add },
  })
  /** Restores like curl, and returns the log. */
  const logged = async (line: string, body: Buffer): Promise<readonly LogFields[]> => {
    const from = lines.length
    const headers = { authorization: `Bearer ${TOKEN}`, 'user-agent': 'curl/8.5.0' }
    let isOver = false
    const asked = t.ask(line, { body, headers }).finally(() => {
      isOver = true
    })
    // The catalog's clock schedules the reload of the view.
    const look = async () => {
      await t.catalog.clock.advance(100)
      return isOver || undefined
    }
    await until('the answer is there', look, { everyMs: 2 })
    await asked
    return lines.slice(from)
  }
  return { logged, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

test.each(['/registry/v1/restore', '/api/v1/restore'])(
  'POST %s logs the client of a successful or rejected restore, without its token',
  async (path) => {
    await using t = await setUp()
    const requester = { from: '127.0.0.1', client: 'curl/8.5.0', isDryRun: false }

    const restored = await t.logged(`POST ${path}`, FILE)
    expect(restored).toEqual([
      {
        ...requester,
        message: 'restored a backup',
        revision: expect.any(Number),
        generation: 2,
        keys: 1,
        replacedWrites: 0,
        consulServices: { kept: 0, restored: 0, skipped: 0 },
      },
    ])
    const refused = await t.logged(`POST ${path}`, FILE.subarray(1))
    expect(refused).toEqual([
      { ...requester, message: 'refused to restore a backup', code: 'invalid_backup' },
    ])
    expect(JSON.stringify([restored, refused])).not.toContain(TOKEN)
  },
)

test('logs a dry run', async () => {
  await using t = await setUp()
  expect(await t.logged('POST /registry/v1/restore?dryRun=1', FILE)).toMatchObject([
    { message: 'checked a backup', from: '127.0.0.1', isDryRun: true, generation: 1 },
  ])
})
