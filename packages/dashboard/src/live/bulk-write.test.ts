import type { ResourceOperation } from '@rollcall/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { planChange } from '../model/inventory/bulk-plan.ts'
import { resourceOf } from '../model/testing/resources.ts'

// The connection to the node reads these browser globals when it is loaded.
vi.stubGlobal('location', { href: 'http://rollcall.invalid/ui/' })
vi.stubGlobal('sessionStorage', { getItem: () => null })
const { checkPlan, writePlan } = await import('./bulk-write.ts').finally(() =>
  vi.unstubAllGlobals(),
)

/** Three batches, since a batch has at most 80 namespaces. */
const ROWS = Array.from({ length: 161 }, (_, at) => resourceOf(`m${at}`, {}, { ns: `pool${at}` }))
const PLAN = planChange(ROWS, { kind: 'delete' }, () => undefined)
const NOT_TRIED = 'The action was stopped before this row.'

function rejection(status: number, code: string): Response {
  const headers = { 'content-type': 'application/problem+json' }
  return Response.json(
    { status, code, title: code, detail: `The node says ${code}.` },
    { status, headers },
  )
}

/** Records the requests of the page, such as `batch 80`. They succeed unless `script` answers. */
function setUp(script: (request: string, stop: AbortController) => Response | void = () => {}) {
  const stop = new AbortController()
  const requests: string[] = []
  const progress: number[] = []
  vi.stubGlobal('fetch', async (sent: Request) => {
    const { ops } = (await sent.json()) as { ops: ResourceOperation[] }
    const request = `${new URL(sent.url).pathname.split('/').at(-1)} ${ops.length}`
    requests.push(request)
    return script(request, stop) ?? Response.json({ problems: [], results: [] })
  })
  onTestFinished(() => void vi.unstubAllGlobals())
  const write = async () => {
    const options = { signal: stop.signal, onProgress: (rows: number) => progress.push(rows) }
    const { written, remaining } = await writePlan('machine', PLAN, options)
    return { written: written.map(({ before }) => before), remaining }
  }
  return { requests, progress, write, check: () => checkPlan('machine', PLAN, stop.signal) }
}

const remainingOf = (rows: typeof ROWS, reason: string) => rows.map((row) => ({ row, reason }))

test('checks each batch right before it is written', async () => {
  const { requests, progress, write } = setUp()

  expect(await write()).toEqual({ written: ROWS, remaining: [] })

  expect(requests).toEqual(['check 80', 'batch 80', 'check 80', 'batch 80', 'check 1', 'batch 1'])
  expect(progress).toEqual([80, 160, 161])
})

test('after a stop, reports the batch in flight as written and sends no further batch', async () => {
  const { requests, write } = setUp((request, stop) => {
    if (request === 'batch 80') stop.abort()
  })

  expect(await write()).toEqual({
    written: ROWS.slice(0, 80),
    remaining: remainingOf(ROWS.slice(80), NOT_TRIED),
  })
  expect(requests).toEqual(['check 80', 'batch 80'])
})

test('a stop during the check of a batch prevents its write', async () => {
  const { requests, write } = setUp((_, stop) => stop.abort())

  expect(await write()).toEqual({ written: [], remaining: remainingOf(ROWS, NOT_TRIED) })
  expect(requests).toEqual(['check 80'])
})

test('a stop ends the check of a plan', async () => {
  const { requests, check } = setUp((_, stop) => stop.abort())

  await check()

  expect(requests).toEqual(['check 80'])
})

test.each([
  { code: 'forbidden', status: 403, attempts: 1 },
  { code: 'revision_conflict', status: 409, attempts: 5 },
])(
  'gives up all batches after $attempts rejections with $code',
  async ({ code, status, attempts }) => {
    const { requests, write } = setUp((request) =>
      request === 'batch 80' ? rejection(status, code) : undefined,
    )

    expect(await write()).toEqual({
      written: [],
      remaining: [
        ...remainingOf(ROWS.slice(0, 80), `The node says ${code}.`),
        ...remainingOf(ROWS.slice(80), NOT_TRIED),
      ],
    })
    expect(requests).toEqual(
      Array.from({ length: attempts }, () => ['check 80', 'batch 80']).flat(),
    )
  },
)

test('if another client changes a row after the check, the batch is written without that row', async () => {
  const problems = [{ index: 1, code: 'revision_conflict', detail: '' }]
  const answers = [undefined, rejection(409, 'revision_conflict'), Response.json({ problems })]
  const { requests, write } = setUp(() => answers.shift())

  expect(await write()).toEqual({
    written: ROWS.toSpliced(1, 1),
    remaining: [{ row: ROWS[1], reason: 'Another client has changed it meanwhile.' }],
  })
  expect(requests.slice(0, 4)).toEqual(['check 80', 'batch 80', 'check 80', 'batch 79'])
})
