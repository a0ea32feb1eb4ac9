import { expect, test } from 'vitest'
import { run } from '../../testing/run.ts'
import { refusal, standIn } from '../../testing/stand-in.ts'

const lineOf = (node: string, second: number) => ({
  time: `2026-03-01T14:03:0${second}.000Z`,
  node,
  principal: 'pay',
  by: 'token',
  operation: 'catalog.kv.put',
  name: `k${second}`,
  needs: 'keys:write',
  result: 'forbidden',
})

function earlierRelease(node: string, seconds: readonly number[]) {
  const lines = seconds.map((second) => lineOf(node, second))
  return standIn(({ path }) =>
    path.includes('/cluster/') ? refusal(404, 'route_not_found') : { status: 200, body: { lines } },
  )
}

/** Answers with two pages. */
function joining(nodes: readonly object[]) {
  return standIn(({ query }) => {
    const page =
      query['cursor'] === 'older'
        ? { lines: [lineOf('n1', 1), lineOf('n1', 1)], next: null }
        : { lines: [{ ...lineOf('n2', 4), user: 'al@example.org' }], next: 'older' }
    return { status: 200, body: { ...page, nodes, complete: false } }
  })
}

async function audit(servers: readonly { url: string }[], ...words: string[]) {
  const server = servers.map(({ url }) => url).join()
  const { out, err, code } = await run(['audit', ...words, '--server', server])
  return { rows: out.slice(1).map((line) => line.split(/ +/).slice(1).join(' ')), err, code }
}

test('merges the newest lines of nodes of an earlier release by time', async () => {
  await using one = await earlierRelease('n1', [1, 3])
  await using other = await earlierRelease('n2', [2, 4])
  expect((await audit([one, other], '--limit', '3')).rows).toEqual([
    'n2 pay catalog.kv.put k2 needs=keys:write forbidden',
    'n1 pay catalog.kv.put k3 needs=keys:write forbidden',
    'n2 pay catalog.kv.put k4 needs=keys:write forbidden',
  ])
  const filtered = await audit([one], '--person', 'al')
  expect([filtered.code, filtered.err.join()]).toEqual([1, expect.stringContaining('--person')])
})

test('prints the lines of a cluster once, and names the nodes that no server has read', async () => {
  const nodes = ['n3', 'n4'].map((id) => ({ id, failure: `The node ${id} is not reachable.` }))
  await using one = await joining(nodes)
  await using other = await joining(nodes)
  await using earlier = await earlierRelease('n3', [2])
  const { rows, err, code } = await audit([one, other, earlier])
  expect(rows).toEqual([
    'n1 pay catalog.kv.put k1 needs=keys:write forbidden',
    'n1 pay catalog.kv.put k1 needs=keys:write forbidden',
    'n3 pay catalog.kv.put k2 needs=keys:write forbidden',
    'n2 pay catalog.kv.put k4 user=al@example.org needs=keys:write forbidden',
  ])
  expect([code, err.join().match(/\bn\d\b/g)]).toEqual([0, ['n4']])
})

test('--refused asks for refusals, which the first releases cannot select', async () => {
  await using current = await joining([])
  await using earlier = await earlierRelease('n1', [1])
  expect((await audit([current], '--refused')).code).toBe(0)
  expect(current.seen.map(({ query }) => query['refused'])).toEqual(['true', 'true'])
  expect((await audit([earlier], '--refused')).err.join()).toContain('--refused; omit')
})
