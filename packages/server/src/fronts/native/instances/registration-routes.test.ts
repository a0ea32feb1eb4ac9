import { expect, test } from 'vitest'
import type { RegistrationsAnswer } from '@rollcall/protocol'
import { setUpApp } from '../../../testing/index.ts'

const SESSION = 1_690_000_000_000

function item(id: string, more: object = {}): object {
  return { service: 'web', id, addresses: ['http://h:80'], ...more }
}

test('registers each instance like a single request, and a refusal does not affect the others', async () => {
  await using t = await setUpApp()
  t.register({ id: 'known' })
  t.register({ id: 'taken' }, {}, SESSION)
  const instances = [
    item('taken', { session: SESSION - 1 }),
    item('a', { version: '2' }),
    item('large', { metadata: { text: 'é'.repeat(25_000) } }),
    item('reserved', { service: 'infra.x' }),
    item('known'),
    item('far', { env: 'prod', zone: 'z2' }),
  ]
  const answer = await t.api('PUT /instances', { body: { instances } })
  const { refused, results } = answer.body as RegistrationsAnswer
  expect([answer.status, refused]).toEqual([200, 3])
  expect(results.map(({ status, problem }) => [status, problem?.code])).toEqual([
    [409, 'superseded'],
    [201, undefined],
    [413, 'limit_exceeded'],
    [403, 'forbidden'],
    [200, undefined],
    [201, undefined],
  ])
  expect(t.ids().toSorted()).toEqual(['a', 'known', 'taken'])
  const far = await t.api('GET /services/web/instances/far?env=prod&zone=z2')
  expect(far.body).toMatchObject({ contentVersion: results[5]?.contentVersion })
  expect(Object.keys(results[5] ?? {})).toEqual(['status', 'contentVersion'])

  const full = await t.api('PUT /instances?full=1', { body: { instances: [instances[1]] } })
  const body = { addresses: ['http://h:80'], version: '2' }
  const single = await t.api('PUT /services/web/instances/a', { body })
  expect(full.body).toMatchObject({ results: [{ status: 200, instance: single.body }] })
})

test('registers nothing from a request with an invalid item or with too many', async () => {
  await using t = await setUpApp()
  const put = (instances: object[]) => t.api('PUT /instances', { body: { instances } })
  const many = Array.from({ length: 1_001 }, (_, at) => item(`i${at}`))
  expect((await put([item('a'), item('b', { weight: -1 })])).status).toBe(400)
  expect((await put(many)).status).toBe(413)
  expect(t.ids()).toEqual([])
  expect((await put(many.slice(1))).body).toMatchObject({ refused: 0 })
  expect(t.ids()).toHaveLength(1_000)
})
