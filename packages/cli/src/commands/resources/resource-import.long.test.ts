import { expect, test } from 'vitest'
import { RollcallClient } from '@rollcall/client'
import { applyImport, planImport, readRows, type ImportRequest } from '@rollcall/inventory'
import { RegistryError, type Resource } from '@rollcall/protocol'
import { accessText } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'
import { progressTexts } from './import-text.ts'

/** A registry with the leaves shop/db, shop/web and shop/eu, which have rules, and shop/spare. */
async function withShop() {
  const r = await openRegistry()
  const run = (line: string, input = '') => r.run(line.split(' '), { input })
  await run('ns create shop --kind inner')
  for (const leaf of ['db --match ^db-', 'web --match ^web-', 'eu --match=-eu$', 'spare']) {
    await run(`ns create shop/${leaf}`)
  }
  const list = async (type = 'machine') =>
    (JSON.parse((await run(`resource list ${type} --json`)).text) as { resources: Resource[] })
      .resources
  return {
    ...r,
    list,
    line: run,
    /** Imports CSV, whose lines are separated by `|`. */
    put: (options: string, csv: string) =>
      run(`resource import ${options} --format csv`, `${csv.replaceAll('|', '\n')}\n`),
    places: async () =>
      (await list()).map(({ ns, properties }) => `${ns} ${properties['hostname']}`),
    properties: async (type?: string) => (await list(type)).map((one) => one.properties),
  }
}

test('reports all problems with their rows, writes nothing, and accepts the corrected file', async () => {
  await using r = await withShop()
  await r.put('machine --ns pool', 'hostname,os|old,bsd')
  const rows = [
    'a,,pool,',
    ',,pool,linux',
    'a,,pool,',
    'b,no id,pool,',
    'c,,none,',
    'd,,shop,',
    'old,,pool,linux',
    `e,,pool,${'x'.repeat(65_537)}`,
    'f,,,',
    'g,,none,',
  ]
  const { code, err } = await r.put('machine', `hostname,id,ns,os|${rows.join('|')}`)
  expect(code).toBe(1)
  expect(err.join('\n').split('\n')).toEqual([
    'The file has 8 problems, so nothing was written.',
    expect.stringMatching(/^Rows 2 and 4: The hostname "a" is repeated/),
    expect.stringMatching(/^Row 3: "hostname" is the primary key/),
    expect.stringMatching(/^Row 5: "no id" is not a valid id/),
    expect.stringMatching(/^Rows 6 and 11: .*"none"/),
    expect.stringMatching(/^Row 7: .* is a branch/),
    expect.stringMatching(/^Row 8: .* differs in "os"; use --update/),
    expect.stringMatching(/^Row 9: The limit for property value bytes/),
    expect.stringMatching(/^Row 10: A new resource needs "ns"/),
  ])
  expect(await r.places()).toEqual(['pool old'])
  const fixed = await r.put('machine --ns pool', 'hostname,os|a,|old,bsd')
  expect([fixed.out, fixed.err]).toEqual([['Added 1 resource; 1 unchanged.'], []])
})

test('checks every batch before it writes the first, and shows 20 problems', async () => {
  await using r = await withShop()
  const good = Array.from({ length: 12 }, (_, at) => `h${at},,${'x'.repeat(60_000)}`)
  const bad = Array.from({ length: 22 }, (_, at) => `b${at},?${at},`)
  const { err } = await r.put('machine --ns pool', ['hostname,id,note', ...good, ...bad].join('|'))
  expect(err.join()).toMatch(/22 problems.*\nRow 14: .*\nRow 33: [^\n]*\nAnd 2 more/s)
  expect(await r.list()).toEqual([])
})

test('names the row that is too large for a request, and a wrong rule of the agent', async () => {
  await using r = await withShop()
  const wide = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [at, 'x'.repeat(60_000)]))
  const input = JSON.stringify([{ a: '1' }, wide])
  const large = await r.line('resource import note --ns pool', input)
  expect(large.err.join()).toMatch(/1 problem.*\nRow 2: The limit/)
  const rule = await r.put('agent-rule --ns pool', 'name,match|web,')
  expect(rule.err.join()).toMatch(/1 problem.*\nRow 2: /)
})

test('--encoding and --delimiter read a file that is refused or ambiguous without them', async () => {
  await using r = await withShop()
  const input = Buffer.from('site:price\r\nK\xf6ln:5 \x80\r\n', 'latin1')
  const words = 'resource import rack --ns pool --format csv --delimiter :'.split(' ')
  expect((await r.run(words, { input })).err.join()).toMatch(/line 2.*--encoding windows-1252/)
  await r.run([...words, '--encoding', 'windows-1252'], { input })
  expect(await r.properties('rack')).toEqual([{ site: 'Köln', price: '5 €' }])
})

test('names the row that does not fit the schema of its type', async () => {
  await using r = await withShop()
  await using client = new RollcallClient({ servers: [r.url] })
  await client.types.put('rack', { schema: { properties: { units: { type: 'integer' } } } })
  const { err } = await r.put('rack --ns pool', 'name,units|a,07|b,many')
  expect(err.join()).toMatch(/1 problem.*\nRow 3: .*units/)
  expect(await r.list('rack')).toEqual([])
})

test('a repetition adds only the missing rows of a type without a key', async () => {
  await using r = await withShop()
  await r.put('note --ns pool', 'text,by|a,x|b,x')
  const { text } = await r.put('note --ns pool --json', 'text,by|a,x|b,x|a,x')
  const { ids, ...counts } = JSON.parse(text) as { ids: string[] }
  expect(counts).toMatchObject({ added: 1, unchanged: 2, revision: expect.any(Number) })
  expect(ids.toSorted()).toEqual((await r.list('note')).map(({ id }) => id).toSorted())
  expect((await r.put('note --ns pool', 'text|a')).out).toEqual(['Added 1 resource.'])
  expect((await r.put('note --ns pool --update', 'text,by|a,y')).err.join()).toMatch(/needs --key/)
})

test('--update changes only the columns of the file, and keeps ids and the observed status', async () => {
  await using r = await withShop()
  await r.put(
    'machine --ns pool',
    'id,hostname,os,rack,ip,status|1,a,bsd,7,::1,dead|2,b,bsd,8,,online',
  )
  const [, before] = await r.list()
  const file = 'Name,os,rack,status,x|a,linux,,online,1|b,bsd,8,,2'
  const options = 'machine --update --map Name=hostname --map x='
  expect((await r.put(`${options} --dry-run`, file)).out).toEqual([
    'update row 2, a in pool: os "bsd" -> "linux", rack "7" -> none',
    'Would add 0 resources, update 1; 1 unchanged.',
  ])
  expect((await r.put(options, file)).out).toEqual(['Added 0 resources, updated 1; 1 unchanged.'])
  const [a, b] = await r.list()
  expect([a?.id, a?.properties]).toEqual([
    '1',
    { hostname: 'a', os: 'linux', ip: '::1', status: 'dead' },
  ])
  expect(b).toEqual(before)
  await r.put('machine --update', 'hostname,status|b,offline')
  expect((await r.properties())[1]).toMatchObject({ status: 'offline' })
})

test('--key swaps names, gives a used name to a new machine, and finds one without the key', async () => {
  await using r = await withShop()
  await r.put('machine --ns pool', 'id,hostname,sn|1,a,s1|2,b,s2|3,c,s3|4,d,')
  const options = 'machine --ns pool --update --key sn'
  const file = 'hostname,sn|b,s1|a,s2|c,s9|d,s4'
  expect((await r.put(options, file)).err.join()).toMatch(
    /1 problem.*\nRow 4: .*"c" already exists/,
  )
  expect((await r.put(`${options} --prune`, file)).out).toEqual([
    'Added 1 resource, updated 3, removed 1.',
  ])
  expect((await r.list()).map(({ id, properties }) => `${id} ${properties['sn']}`)).toEqual([
    '2 s2',
    '1 s1',
    expect.stringMatching(/^.{36} s9$/),
    '4 s4',
  ])
  await r.put('machine --ns pool', 'hostname,sn|e,s4')
  expect((await r.put(options, 'hostname,sn|d,s4')).err.join()).toMatch(/2 resources have the sn/)
})

test('--place follows the rules, and with --update moves the machines that a rule matches', async () => {
  await using r = await withShop()
  await r.put('machine', 'id,hostname,ns|1,db-1,pool|2,own,shop/spare')
  const file = 'hostname,os|db-1,|own,|web-eu,a|other,'
  expect((await r.put('machine --place', file)).out).toEqual(['Added 3 resources; 2 unchanged.'])
  const moved = await r.put('machine --place --update', file.replace(',a', ',b'))
  expect(moved.out).toEqual(['Added 0 resources, updated 2, moved 1; 2 unchanged.'])
  const places = [
    'pool other',
    'shop/db db-1',
    'shop/eu web-eu',
    'shop/spare own',
    'shop/web web-eu',
  ]
  expect(await r.places()).toEqual(places)
  expect((await r.list())[1]?.id).toBe('1')

  const { text } = await r.line('resource list machine --json')
  for (const options of ['', ' --update --prune', ' --update --place --prune']) {
    const { out } = await r.line(`resource import machine${options}`, text)
    expect(out).toEqual(['Added 0 resources; 5 unchanged.'])
  }
})

test('a changed "ns" moves a machine, but a namesake in another leaf is another alarm', async () => {
  await using r = await withShop()
  for (const [type, key] of [
    ['machine', 'hostname'],
    ['alarm', 'name'],
  ]) {
    await r.put(`${type} --update`, `${key},ns|a,pool`)
    await r.put(`${type} --update`, `${key},ns|a,/shop/db`)
  }
  expect(await r.places()).toEqual(['shop/db a'])
  expect(await r.list('alarm')).toHaveLength(2)
})

test('--prune stays in its scope, and refuses an empty or truncated file', async () => {
  await using r = await withShop()
  const rows = Array.from({ length: 13 }, (_, at) => `h${at},shop/db`)
  await r.put('machine', ['hostname,ns', 'p,pool', 'w,shop/web', ...rows].join('|'))
  const refusal = async (options: string, csv: string) =>
    (await r.put(`machine ${options}`, csv)).err.join()
  expect(await refusal('--prune', 'hostname,os|h0,')).toMatch(/needs a scope/)
  expect(await refusal('--prune --ns pool', 'hostname,os')).toMatch(/1 of 1 .* has no rows/)
  expect(await refusal('--replace --ns pool', 'hostname,os')).toMatch(/has no rows/)
  expect(await refusal('--prune --ns shop', 'hostname,ns|p,pool')).toMatch(/not below "shop"/)
  const cut = 'hostname,ns|h0,shop/db'
  expect(await refusal('--prune', cut)).toMatch(/12 of 13 .* --prune-max 12/)
  const preview = await r.put('machine --prune --prune-max 12 --dry-run --json', cut)
  expect(JSON.parse(preview.text)).toMatchObject({ removals: { length: 12 }, unchanged: 1 })
  expect(await r.list()).toHaveLength(15)
  await r.put('machine --prune --prune-max 12', cut)
  expect(await r.places()).toEqual(['pool p', 'shop/db h0', 'shop/web w'])
})

test('a missing right is a problem of its rows, and a hidden leaf is not named', async () => {
  const access = accessText({
    ops: [{ area: 'namespaces', may: 'write', prefix: '' }],
    pay: [{ area: 'namespaces', may: 'write', prefix: 'pool' }],
  })
  await using r = await openRegistry({ access })
  const run = (who: string, line: string, input = '') =>
    r.run([...line.split(' '), '--token', who], { input })
  await run('ops', 'ns create secret --match ^s')
  const input = '[{"hostname":"a","ns":"pool"},{"hostname":"s1","ns":"secret"}]'
  expect((await run('pay', 'resource import machine', input)).err.join()).toMatch(
    /1 problem.*\nRow 2: The principal "pay" may not/,
  )
  const placed = (await run('pay', 'resource import machine --place', input)).err.join()
  expect(placed).toMatch(/1 problem.*\nRow 2: .* may not read/)
  expect(placed).not.toContain('secret')
})

function planOf(csv: string, request: Partial<ImportRequest>): ImportRequest {
  const bytes = Buffer.from(csv.replaceAll('|', '\n'))
  return { type: 'machine', rows: readRows(bytes, { name: 'The file', format: 'csv' }), ...request }
}

test.each([{ update: true }, { prune: true }])(
  '%j keeps a change that was made after the plan',
  async (options) => {
    await using r = await withShop()
    await using client = new RollcallClient({ servers: [r.url] })
    await r.put('machine --ns pool', 'id,hostname,os|1,a,bsd')
    const file = `hostname,os|${'update' in options ? 'a' : 'b'},linux`
    const plan = await r.t.withTurns(planImport(client, planOf(file, { ns: 'pool', ...options })))
    await r.line('resource set machine 1 os=plan9')
    await expect(r.t.withTurns(applyImport(client, plan))).rejects.toThrow(/was changed during/)
    expect(await r.properties()).toEqual([{ hostname: 'a', os: 'plan9' }])
  },
)

test('splits rows in more namespaces than one write may change, and continues after an abort', async () => {
  await using r = await openRegistry()
  await using client = new RollcallClient({ servers: [r.url] })
  const names = Array.from({ length: 100 }, (_, at) => `n${at}`)
  await r.t.withTurns(
    Promise.all(names.map((name) => client.namespaces.create('', { name, kind: 'leaf' }))),
  )
  const request = planOf(['text,ns', ...names.map((name) => `a,${name}`)].join('|'), {
    type: 'note',
  })
  const plan = await r.t.withTurns(planImport(client, request))
  const stop = new AbortController()
  const options = { signal: stop.signal, onProgress: () => stop.abort(new Error('stopped')) }
  await expect(r.t.withTurns(applyImport(client, plan, options))).rejects.toThrow('stopped')
  const again = await r.t.withTurns(planImport(client, request))
  expect(again).toMatchObject({ adds: { length: 20 }, unchanged: 80, problems: [] })
})

test('finds the rows that a node without the route for checks would reject', async () => {
  await using r = await withShop()
  await using client = new RollcallClient({ servers: [r.url] })
  client.resources.check = () => Promise.reject(new RegistryError('method_not_allowed', 'No POST.'))
  const request = planOf('hostname,ns|a,pool|,pool|b,pool|c,none|d,pool', {})
  const plan = await r.t.withTurns(planImport(client, request))
  expect(plan.problems).toMatchObject([
    { rows: [3], code: 'invalid_argument' },
    { rows: [5], code: 'namespace_not_found' },
  ])
  expect(await r.list()).toEqual([])
})

test('progress has a line for each 10,000 items and for the end, and none for a small file', () => {
  const textOf = progressTexts()
  const dones = [4_000, 12_000, 16_000, 20_000, 21_000]
  expect(dones.flatMap((done) => textOf({ phase: 'writing', done, total: 21_000 }) ?? [])).toEqual(
    [12_000, 20_000, 21_000].map((done) => `Made ${done} of 21000 writes.`),
  )
  expect(textOf({ phase: 'checking', done: 7, total: 7 })).toBeUndefined()
})

test('stores incomplete rows, and names them in the preview and in a warning', async () => {
  await using r = await withShop()
  const csv = 'name,Measurement_Type,port|web,PORT,|cpu,CPU,|db,,'
  const preview = await r.put('collect --ns pool --dry-run', csv)
  expect(preview.code).toBe(0)
  expect(preview.out.slice(3)).toEqual([
    'incomplete row 2, web in pool: port is missing',
    'incomplete row 4, db in pool: measurement_type is missing',
    'Would add 3 resources.',
  ])
  const { err } = await r.put('collect --ns pool', csv)
  expect(err.join()).toContain('2 resources are incomplete')
  expect(await r.list('collect')).toHaveLength(3)
  // The stored properties count too, and so does a row without a change.
  const next = await r.put('collect --ns pool --update --dry-run --json', 'name,port|web,80|db,')
  expect(JSON.parse(next.text)).toMatchObject({
    incomplete: [{ row: 3, name: 'db', faults: [{ property: 'measurement_type' }] }],
  })
  const listed = (await r.line('resource list collect --json')).text
  expect((await r.line('resource import collect', listed)).err.join()).not.toContain('skipped')
})

test('warns about a doubtful value, and finds a namespace in any normal form', async () => {
  await using r = await withShop()
  await r.line('ns create shop/spare/caf\u00e9-订单')
  const csv = 'hostname,ip,ns|a,10.0.0.999,shop/spare/cafe\u0301-订单'
  const { code, err } = await r.put('machine', csv)
  expect([code, err[0]]).toEqual([0, 'Row 2: ip "10.0.0.999" is not an IP address.'])
  expect((await r.put('machine --prune', csv)).code).toBe(0)
  expect(await r.places()).toEqual(['shop/spare/caf\u00e9-订单 a'])
  const { bytes } = await r.line('resource export machine --format ansible')
  expect(bytes.toString()).toContain('shop__spare__caf\u00e9_订单')
})

test('a column IP is the address, and exact names keep their meaning beside other spellings', async () => {
  await using r = await withShop()

  await r.put('machine --ns pool', 'Hostname,IP,Status|a,10.0.0.1,active')
  await r.put('machine --ns pool', 'hostname,ip,status|b,10.0.0.2,offline')
  await r.put('machine --ns pool', 'hostname,STATUS|c,spare')

  expect(await r.properties()).toEqual([
    { hostname: 'a', ip: '10.0.0.1', Status: 'active' },
    { hostname: 'b', ip: '10.0.0.2', status: 'offline' },
    { hostname: 'c', Status: 'spare' },
  ])
})

test('a stored property IP keeps its name, and the import names the step that repairs it', async () => {
  await using r = await withShop()
  await r.line('resource add machine hostname=a IP=10.0.0.1 --ns pool')
  const csv = 'hostname,IP|a,10.0.0.2'

  const warned = await r.put('machine --update', csv)
  const repaired = await r.put('machine --update --map IP=ip', csv)

  expect([warned.err.join(), repaired.err]).toEqual([
    expect.stringContaining('--update --map IP=ip'),
    [],
  ])
  expect(await r.properties()).toEqual([{ hostname: 'a', IP: '10.0.0.2', ip: '10.0.0.2' }])
})

test('a file with ip still imports over machines that have stored it as IP', async () => {
  await using r = await withShop()
  await r.line('resource add machine hostname=a IP=10.0.0.1 --ns pool')

  const same = await r.put('machine --ns pool', 'hostname,ip|a,10.0.0.1')
  const other = await r.put('machine --ns pool', 'hostname,ip|a,10.0.0.2')
  const keyed = await r.put('machine --update --key IP', 'hostname,ip|b,10.0.0.1')

  expect([same.code, other.code, keyed.code]).toEqual([0, 1, 0])
  expect(same.err.join()).toContain('--update --map IP=ip')
  expect(await r.properties()).toEqual([{ hostname: 'b', IP: '10.0.0.1' }])
})

test.each(['serial', 'Serial'])(
  '--key SERIAL finds a stored serial by the column %s',
  async (column) => {
    await using r = await withShop()
    await r.put('switch --ns pool', 'name,serial|s1,A')

    const { code } = await r.put('switch --ns pool --update --key SERIAL', `name,${column}|s2,A`)

    expect([code, await r.properties('switch')]).toEqual([0, [{ name: 's2', serial: 'A' }]])
  },
)

test('--key id matches by the id, although the resources have a property ID', async () => {
  await using r = await withShop()
  await r.put('switch', 'id,ns,ID,name|x,pool,7,s1')

  const { code } = await r.put('switch --update --key id', 'id,name,ID|x,s2,8')

  expect([code, await r.properties('switch')]).toEqual([0, [{ name: 's2', ID: '8' }]])
})

test.each([
  ['--map Serial=SN', 'hostname,Serial|s1,B', [{ hostname: 's1', sn: 'A', SN: 'B' }]],
  [
    '--map SN=SN',
    'hostname,sn,SN|s2,A,B',
    [
      { hostname: 's1', sn: 'A' },
      { hostname: 's2', sn: 'A', SN: 'B' },
    ],
  ],
])('--key SN %s keeps its spelling for the columns %s', async (option, file, expected) => {
  await using r = await withShop()
  await r.put('machine --ns pool', 'hostname,sn|s1,A')

  const command = `machine --ns pool --update --key SN ${option}`
  const { code } = await r.put(command, file)

  expect([code, await r.properties()]).toEqual([0, expected])
})

test('an update warns of the stored values that empty cells remove', async () => {
  await using r = await withShop()
  await r.put('machine --ns pool', 'hostname,rack,owner|a,r1,|b,r1,ann|c,r1,bob')
  const update = (rows: string) => r.put('machine --update', `hostname,rack,owner|${rows}`)

  expect(await update('a,r2,|b,r1,cy')).toMatchObject({ code: 0, err: [] })
  expect(await update('a,r3,|b,,|c,r1,')).toMatchObject({
    code: 0,
    err: [expect.stringContaining('remove 3 stored values, first "rack" in row 3.')],
  })
})
