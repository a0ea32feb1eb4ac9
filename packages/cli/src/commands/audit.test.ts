import { expect, test } from 'vitest'
import { run } from '../testing/run.ts'
import { standIn } from '../testing/stand-in.ts'

function nodeWith(node: string, seconds: readonly number[]) {
  const lines = seconds.map((second) => ({
    time: `2026-03-01T14:03:0${second}.000Z`,
    node,
    principal: 'pay',
    by: 'token',
    operation: 'catalog.kv.put',
    name: `k${second}`,
    needs: 'keys:write',
    result: 'forbidden',
  }))
  return standIn(() => ({ status: 200, body: { lines } }))
}

test('merges the newest lines of all nodes by time', async () => {
  await using one = await nodeWith('n1', [1, 3])
  await using other = await nodeWith('n2', [2, 4])
  const { out } = await run(['audit', '--limit', '3', '--server', `${one.url},${other.url}`])
  expect(out.slice(1).map((line) => line.split(/ +/).slice(1).join(' '))).toEqual([
    'n2 pay catalog.kv.put k2 needs=keys:write forbidden',
    'n1 pay catalog.kv.put k3 needs=keys:write forbidden',
    'n2 pay catalog.kv.put k4 needs=keys:write forbidden',
  ])
})
