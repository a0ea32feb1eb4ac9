import { silentLog } from '@rollcall/runtime'
import { describe, expect, test } from 'vitest'
import { accessText, memoryAudit } from '../../../testing/index.ts'
import { dataOf, setUpLodastack, unwrap } from '../testing/calls.ts'

const OP = 'loda.p.web-a-op'

async function setUpTeam() {
  const s = await setUpLodastack()
  dataOf(await s.form('POST /ns', { ns: 'loda', name: 'p', type: '1', ops: 'boss' }))
  dataOf(
    await s.form('POST /ns', {
      ns: 'p.loda',
      name: 'web-a',
      type: '0',
      ops: 'Ann,bob',
      devs: 'cy',
    }),
  )
  const group = async (gname: string) => dataOf(await s.query('GET /event/group', { gname }))
  return { ...s, group }
}

test('the requests of the event service lead from an alarm to its receivers', async () => {
  await using s = await setUpTeam()
  const alarm = {
    name: 'idle',
    measurement: 'cpu.idle',
    period: '1m',
    every: '1m',
    trigger: 'deadman',
    level: '2',
    alert: 'mail',
    func: 'mean',
  }
  await s.add('p.loda', '_template_alarm', alarm)
  await s.grow(['db.p.loda', 0])
  dataOf(
    await s.form('PUT /perm/group/member', {
      gname: 'loda.p.db-op',
      managers: 'zoe',
      members: 'bob,ann',
    }),
  )
  dataOf(
    await s.form('PUT /perm/user', { username: 'bob', mobile: '13800000000', alert: 'disable' }),
  )
  const get = async (url: string) => dataOf(unwrap(await s.t.ask(`GET /api/v1/event/${url}`)))
  expect(await get('ns?ns=&format=list')).toContain('db.p.loda')
  expect(await get('resource?ns=db.p.loda&type=alarm')).toMatchObject([
    { groups: 'loda.p.db-op', enable: 'true', rp: 'loda' },
  ])
  expect(await get('group?gname=loda.p.db-op')).toEqual({
    gname: 'loda.p.db-op',
    managers: ['zoe'],
    members: ['bob', 'ann'],
    items: [],
  })
  expect(await get('user/list?usernames=zoe,bob,nobody')).toEqual({
    zoe: {
      username: 'zoe',
      mobile: '',
      alert: 'enable',
      accesstoken: '',
      groups: ['loda.p.db-op'],
    },
    bob: {
      username: 'bob',
      mobile: '13800000000',
      alert: 'disable',
      accesstoken: '',
      groups: ['loda.p.db-op', OP],
    },
  })
  expect(await get('user/list?usernames=')).toEqual({})
})

test('the router and alarm-adapter find their servers', async () => {
  await using s = await setUpLodastack()
  await s.grow(['monitor.loda', 1], ['db.monitor.loda', 1], ['common.db.monitor.loda', 0])
  await s.add('common.db.monitor.loda', 'machine', { hostname: 'influx', ip: '10.0.0.8' })
  const get = async (url: string) => unwrap(await s.t.ask(`GET /api/v1/${url}`))
  // The router first asks for a cluster of the product, and falls back on any other status than 200.
  expect((await get('router/resource?ns=product.db.monitor.loda&type=machine')).status).toBe(404)
  expect(dataOf(await get('router/ns?ns=db.monitor.loda&format=list'))).toEqual([
    'common.db.monitor.loda',
  ])
  for (const service of ['router', 'alarm']) {
    const servers = await get(`${service}/resource?ns=common.db.monitor.loda&type=machine`)
    expect(dataOf(servers)).toMatchObject([{ ip: '10.0.0.8' }])
  }
})

describe('groups', () => {
  test('come with their namespace, are not copied to its children, and go with it', async () => {
    await using s = await setUpTeam()
    expect(dataOf(await s.query('GET /perm/group/list', { ns: 'web-a.p.loda' }))).toMatchObject([
      { gname: 'loda.p.web-a-dev', managers: ['cy'] },
      { gname: OP, managers: ['ann', 'bob'] },
    ])
    expect(await s.group('loda.p-op')).toMatchObject({ managers: ['boss'] })
    dataOf(await s.query('DELETE /ns', { ns: 'web-a.p.loda' }))
    expect((await s.query('GET /event/group', { gname: OP })).status).toBe(404)
    await s.grow(['web-a.p.loda', 0])
    expect(await s.group(OP)).toMatchObject({ managers: [] })
  })

  test('follow a rename, and keep the name that alarms have stored', async () => {
    await using s = await setUpTeam()
    dataOf(await s.form('PUT /ns', { ns: 'p.loda', name: 'q' }))
    for (const gname of [OP, 'loda.q.web-a-op']) {
      expect(await s.group(gname)).toMatchObject({
        gname: 'loda.q.web-a-op',
        managers: ['ann', 'bob'],
      })
    }
  })

  test('can be created once, changed and deleted', async () => {
    await using s = await setUpTeam()
    const create = () => s.form('POST /perm/group', { ns: 'loda', gname: 'dba', members: 'ann' })
    const answers = await Promise.all([create(), create()])
    expect(answers.map(({ status }) => status).sort((a, b) => a - b)).toEqual([200, 409])
    dataOf(await s.form('PUT /perm/group/item', { gname: 'loda-dba', items: 'loda-machine-GET' }))
    expect(await s.group('loda-dba')).toMatchObject({
      members: ['ann'],
      items: ['loda-machine-GET'],
    })
    dataOf(await s.query('DELETE /perm/group', { gname: 'loda-dba' }))
    expect((await s.query('GET /perm/group', { gname: 'loda-dba' })).status).toBe(404)
  })

  test('lose a user who is deleted', async () => {
    await using s = await setUpTeam()
    dataOf(await s.form('PUT /perm/group/member', { gname: 'loda.p-op', members: 'ann,boss' }))
    dataOf(await s.form('PUT /perm/user', { username: 'ann', mobile: '1' }))
    dataOf(await s.query('DELETE /perm/user', { username: 'ann' }))
    expect(await s.group(OP)).toMatchObject({ managers: ['bob'] })
    expect(await s.group('loda.p-op')).toMatchObject({ members: ['boss'] })
    expect((await s.query('GET /perm/user', { username: 'ann' })).status).toBe(404)
  })
})

test('a refused request about people changes nothing', async () => {
  await using s = await setUpTeam()
  const { revision } = s.t.catalog.catalog.status()
  for (const [line, fields, status] of [
    ['POST /ns', { ns: 'loda', name: 'x', type: '0', ops: 'a b' }, 400],
    ['POST /ns', { ns: 'loda', name: 'p', type: '0', ops: 'eve' }, 409],
    ['POST /perm/group', { ns: 'loda', gname: 'a-b' }, 400],
    ['POST /perm/group', { ns: 'none.loda', gname: 'a' }, 404],
    ['PUT /perm/group/member', { gname: 'loda.p-none', members: 'a' }, 404],
    ['PUT /perm/group/member', { gname: OP, members: 'a', dryRun: '1' }, 400],
    ['PUT /perm/user', { username: 'ann', alert: 'never' }, 400],
    ['PUT /perm/user', { username: 'ann', mobile: '1', accesstoken: 'ann:secret' }, 400],
    ['DELETE /perm/user', { username: 'nobody' }, 404],
  ] as const) {
    expect([line, (await s.form(line, fields)).status]).toEqual([line, status])
  }
  expect(s.t.catalog.catalog.status().revision).toBe(revision)
})

describe('rights', () => {
  async function setUpRights() {
    const auditLog = memoryAudit()
    const logged: unknown[] = []
    const record = (...line: unknown[]) => void logged.push(line)
    const log = { ...silentLog, debug: record, info: record, warn: record, error: record }
    const access = accessText({
      ann: [
        { area: 'namespaces', prefix: 'a', may: 'write' },
        { area: 'namespaces', prefix: 'b', may: 'read' },
      ],
    })
    const s = await setUpLodastack({ token: 'of-root', access, auditLog, log })
    const send = (line: string, authtoken: string, headers: Record<string, string> = {}) =>
      s.t.ask(line.replace(' ', ' /api/v1'), { headers: { authtoken, ...headers } })
    for (const name of ['a', 'b', 'c']) {
      dataOf(unwrap(await send(`POST /ns?ns=loda&name=${name}&type=1&ops=ann`, 'of-root')))
    }
    return { ...s, send, auditLog, logged }
  }

  test('come from the principal, and not from its groups', async () => {
    await using s = await setUpRights()
    const check = async (method: string, ns: string, token = 'ann') =>
      (await s.send(`${method} /perm/check`, token, { ns, resource: 'machine' })).status
    expect(await check('PUT', 'x.a.loda')).toBe(200)
    expect([await check('GET', 'b.loda'), await check('DELETE', 'b.loda')]).toEqual([200, 403])
    expect([await check('GET', 'c.loda'), await check('GET', 'a.loda', 'wrong')]).toEqual([
      403, 401,
    ])
    expect((await s.send('PUT /perm/group/member?gname=loda.b-op', 'ann')).status).toBe(403)
    expect((await s.send('GET /event/user/list?usernames=ann', 'ann')).status).toBe(403)
    dataOf(unwrap(await s.send('POST /ns?ns=a.loda&name=own&type=0', 'ann')))
    const own = dataOf(unwrap(await s.send('GET /perm/group?gname=loda.a.own-op', 'ann')))
    expect(own).toMatchObject({ managers: ['ann'] })
    const native = await s.t.ask('GET /registry/v1/namespaces', {
      headers: { authtoken: 'of-root' },
    })
    expect(native.status).toBe(401)
  })

  test('the sign-in takes the token as password, and records it nowhere', async () => {
    await using s = await setUpRights()
    const { revision } = s.t.catalog.catalog.status()
    const signIn = (username: string, password: string) =>
      s.query('POST /user/signin', { username, password })
    expect(dataOf(await signIn('Root', 'of-root'))).toEqual({ user: 'root', token: 'of-root' })
    expect((await signIn('ann', 'of-root')).status).toBe(401)
    expect(await signIn('root', 'of-roo')).toEqual(await signIn('ann', 'of-root'))
    expect(dataOf(unwrap(await s.send('GET /user/signout', 'ann')))).toEqual({
      user: 'ann',
      token: '',
    })
    expect(dataOf(unwrap(await s.send('GET /perm/user?username=root', 'of-root')))).toMatchObject({
      username: 'root',
    })
    expect(s.t.catalog.catalog.status().revision).toBe(revision)
    expect(JSON.stringify([s.auditLog.lines, s.logged])).not.toContain('of-roo')
  })

  test('a node without tokens does not return the password', async () => {
    await using s = await setUpLodastack()
    const answer = await s.form('POST /user/signin', { username: 'ann', password: 'private' })
    expect(dataOf(answer)).toEqual({ user: 'ann', token: 'anonymous' })
  })
})
