import { readFileSync } from 'node:fs'
import { ERROR_CODES } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpLodastack } from './testing/calls.ts'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'

const text = readFileSync(
  new URL('../../../../../docs/reference/lodastack.md', import.meta.url),
  'utf8',
)

const documented = [...text.matchAll(/^\| (`[A-Z]+ \/[^|]*`) \|/gm)].flatMap(([, cell = '']) =>
  [...cell.matchAll(/`([A-Z]+) (\/[^`]+)`/g)].map(([, method = '', path = '']) => ({
    method,
    path,
  })),
)

test('docs/reference/lodastack.md has exactly the routes of this protocol', async () => {
  await using s = await setUpLodastack()
  for (const { method, path } of documented) {
    const url = `/api/v1${path}`
    const has = s.t.app.hasRoute({ method, url })
    expect([method, path, has]).toEqual([method, path, true])
  }
  expect(documented).toHaveLength(59)
})

test('it has the statuses of these routes', () => {
  const rows = [...text.matchAll(/^\| (\d{3}) \|/gm)].map(([, status]) => Number(status))
  // Statuses that no route returns, or that the text describes elsewhere.
  const elsewhere = new Set([401, 405, 408, 412, 414, 424, 431])
  const known = new Set(ERROR_CODES.map((code) => PLAIN_STATUS_OF[code]))
  expect(rows).toEqual([...known].filter((status) => !elsewhere.has(status)).sort((a, b) => a - b))
})
