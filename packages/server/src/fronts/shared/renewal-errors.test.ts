import type { ErrorCode } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpApp, type Call } from '../../testing/index.ts'
import { bodyOf, callsOf } from '../bilibili/testing/calls.ts'

const HEARTBEAT = 'POST /services/web/instances/a/heartbeat'
const TEXT = { 'content-type': 'text/plain' }

interface Complaint {
  readonly what: string
  readonly query?: string
  readonly call?: Call
  readonly code: ErrorCode
}
const COMPLAINTS: readonly Complaint[] = [
  {
    what: 'a body of a wrong type',
    call: { body: 'x', headers: TEXT },
    code: 'unsupported_media_type',
  },
  { what: 'a body that is no JSON', call: { body: '{' }, code: 'invalid_json' },
  { what: 'an unknown parameter', query: '?ttl=5', code: 'invalid_argument' },
  { what: 'an invalid session', query: '?session=5', code: 'invalid_argument' },
  {
    what: 'no type that it accepts',
    call: { headers: { accept: 'a/b' } },
    code: 'not_acceptable',
  },
]

test.each(COMPLAINTS)(
  'rejects a renewal with $what for that reason only while the instance exists',
  async (row) => {
    const { query = '', call, code } = row
    const line = `${HEARTBEAT}${query}`
    await using t = await setUpApp()
    t.register({ env: 'default', service: 'web', id: 'a' })
    expect((await t.api(line, call)).body['code']).toBe(code)
    await t.api('DELETE /services/web/instances/a')
    expect((await t.api(line, call)).body['code']).toBe('instance_not_found')
  },
)

test('a node that is not ready does not report instances as missing', async () => {
  await using t = await setUpApp()
  t.readiness.block('instances', 'being read')
  const { body } = await t.api(HEARTBEAT, { headers: { accept: 'a/b' } })
  expect(body['code']).toBe('not_acceptable')
})

test('reports a missing lease before an invalid request', async () => {
  await using t = await setUpApp()
  const { id } = await t.catalog.catalog.leases.grant({ ttlMs: 5_000 })
  const keepAlive = () => t.api(`POST /leases/${id}/keepalive`, { body: 'x', headers: TEXT })
  expect((await keepAlive()).body['code']).toBe('unsupported_media_type')
  await t.catalog.catalog.leases.revoke(id)
  expect((await keepAlive()).body['code']).toBe('lease_not_found')
})

test('reports a missing field first to clients of raftd, like the original', async () => {
  await using t = await setUpApp({ fronts: ['raftd'] })
  const keepAlive = await t.ask('POST /lease/keepalive/12?key=k')
  expect([keepAlive.status, keepAlive.text]).toEqual([400, 'null'])
})

test('returns -404 to clients of bilibili for a missing instance, even if the request is invalid', async () => {
  await using t = await setUpApp({ fronts: ['bilibili'] })
  const { post } = callsOf(t)
  const named = { env: 'e', zone: 'z', appid: 'a', hostname: 'h' }
  await post('register', { ...named, status: '1', addrs: 'http://1.1.1.1:80' })
  const query = new URLSearchParams(named).toString()
  const renew = () => t.ask(`POST /discovery/renew?${query}`, { body: '{' })
  expect(bodyOf(await renew()).code).toBe(-400)
  await post('cancel', named)
  expect(bodyOf(await renew()).code).toBe(-404)
})
