/**
 * The pages of the dashboard in Chromium, against a real node with the data of the demo.
 *
 * @module
 */

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { RollcallClient } from '@rollcall/client'
import { escapeName } from '@rollcall/protocol'
import { untilAborted } from '@rollcall/runtime'
import { inLongRun } from '@rollcall/runtime/testing'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { fillSample } from '../demo/sample.ts'
import { runSentinelSample } from '../demo/sentinel.ts'
import { registration } from '../support/http.ts'
import { startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, edit, editorOf, flawsOf, openTab, press, sees, typeValue } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url] })
await fillSample(client)
const sentinel = await runSentinelSample(client, server.url)
const { id: lease } = await client.leases.grant({ ttlMs: 3_600_000, name: 'holder' })
await client.locks.acquire('reindex', { owner: 'job-1', lease })
afterAll(async () => {
  for (const part of [sentinel, client, browser, server]) await part[Symbol.asyncDispose]()
})

const POLL = { timeout: 8_000 }
const open = (page = '') => openTab(context, `${server.url}/ui/#${page}`)
const valueOf = async (key: string) => new TextDecoder().decode((await client.kv.get(key))?.value)

test('a registered instance appears, and a killed one becomes an outline that says why', async () => {
  const tab = await openTab(context, server.url)
  await sees(tab, 'checkout-web')
  await using program = startCli(
    `register cart c-1 --address http://127.0.0.1:1 --ttl 9s --server ${server.url}`.split(' '),
  )
  const row = tab.getByRole('row').filter({ hasText: 'cart' })
  await row.locator('.square.up').waitFor()
  await program.kill9()
  await row.locator('.square.gone').click()
  await sees(tab, /"c-1" of "cart" was evicted .* no renewal within the ttl/)
})

test('the reason for a status is shown at the service and at the instance', async () => {
  const at = { service: 'reports', id: 'r-1' }
  const statusReason = 'http://10.0.0.7:8080/health answers 500'
  await client.register(at, { addresses: [], status: 'down', statusReason })
  const tab = await open('service?env=default&service=reports')
  await tab.getByRole('row').filter({ hasText: statusReason }).getByRole('link').click()
  await tab.getByRole('definition').filter({ hasText: statusReason }).waitFor()
  await client.cancel(at)
})

test('a failing service moves up, but no row moves under the pointer', async () => {
  const at = { service: 'search-index', id: 'late' }
  const tab = await open()
  const row = (hasText: string) => tab.getByRole('row').filter({ hasText })
  const index = async () => Number(await row('search-index').getAttribute('data-index'))
  const top = async () => (await row('session-cache').boundingBox())?.y ?? 0
  await row('session-cache').hover()
  const before = { index: await index(), top: await top() }
  await client.register(at, registration({ status: 'down', statusReason: 'no answer in 3 s' }))
  await sees(tab, 'no answer in 3 s')
  expect(await index()).toBe(before.index)
  await expect.poll(async () => Math.abs((await top()) - before.top), POLL).toBeLessThan(2)
  await tab.mouse.move(0, 0)
  await expect.poll(index, POLL).toBeLessThan(before.index)
  await client.cancel(at)
})

inLongRun(test)(
  'on a phone, the menu leads to a failing machine, which is drained and put back',
  async () => {
    const hostname = 'db-6'
    const overrides = async () =>
      (await client.instancesOn(hostname)).instances
        .map(({ id, statusOverride }) => `${id} ${statusOverride}`)
        .sort()
    await client.register({ service: 'pg', id: 'a' }, registration({ hostname }))
    await client.register({ service: 'pg', id: 'b' }, registration({ hostname }))
    await client.register(
      { service: 'bouncer', id: 'c' },
      registration({ hostname, status: 'down' }),
    )
    await client.patch({ service: 'pg', id: 'b' }, { statusOverride: 'out_of_service' })
    await client.namespaces.create('', { name: 'backups', kind: 'leaf' })
    await client.resources.add({ type: 'machine', ns: 'backups' }, { properties: { hostname } })
    const tab = await open()
    await tab.setViewportSize({ width: 375, height: 700 })
    await press(tab, 'Menu')
    await tab.getByRole('link', { name: 'Machines' }).click()
    await sees(tab, '12 of 12 machines online')
    await tab
      .locator('tr[data-index="0"]', { hasText: 'failing: bouncer' })
      .getByRole('link')
      .first()
      .click()
    expect(await act(tab, 'Drain all')).toMatch(
      /No instance is then up in pg.* → Drained 2 instances/,
    )
    expect(await overrides()).toEqual(['a out_of_service', 'b out_of_service', 'c out_of_service'])
    await sees(tab, '3 out of service')
    expect(await act(tab, 'Undo the drain')).toContain('→ Put back 2 instances')
    expect(await overrides()).toEqual(['a undefined', 'b out_of_service', 'c undefined'])
  },
)

inLongRun(test)(
  'a form registers a persistent instance, whose failed check is in the list until a cancel',
  async () => {
    const target = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
    onTestFinished(() => void target.close())
    await once(target, 'listening')
    const { port } = target.address() as AddressInfo
    const fields = {
      Service: 'ledger',
      Id: 'l-1',
      Address: `tcp://127.0.0.1:${port}`,
      Seconds: '1',
    }
    const label = 'Add a persistent instance'
    const tab = await open()
    expect(await act(tab, label, { ...fields, 'Check (': 'ping' })).toContain(
      '→ The check "ping" is not known',
    )
    await press(tab, 'Cancel')
    expect(await act(tab, label, fields)).toContain('→ Registered l-1 of ledger')
    const row = tab.getByRole('row').filter({ hasText: /l-1.*persistent.*only its own machine/ })
    await row.locator('.square.up').waitFor()
    expect(await act(tab, label, fields)).toContain('→ ledger already has an instance l-1')
    await press(tab, 'Cancel')
    target.close()
    expect(await row.locator('.reason').innerText()).toContain(String(port))
    await row.getByRole('link').click()
    await act(tab, 'Cancel registration')
    await sees(tab, /was cancelled \d+ s ago/)
  },
)

test('filters find the words of keys, leases and namespaces that the node does not search', async () => {
  const tab = await open('keys?q=CHECKOUT')
  await sees(tab, 'flags/new-checkout')
  await tab.goto(`${server.url}/ui/#leases?q=${lease}`)
  await sees(tab, 'holder')
  await tab.goto(`${server.url}/ui/#namespaces?q=online+shop`)
  await sees(tab, 'The online shop')
  await sees(tab, 'machine in shop/db')
})

inLongRun(test)('a shard is shown at both workers while it moves', async () => {
  const tab = await open('group?name=metric-fetchers')
  const mayStop = new AbortController()
  const work = (name: string) =>
    void client.work('metric-fetchers', {
      member: { name },
      ttlMs: 300_000,
      run: (_shard, { signal }) => untilAborted(signal).then(() => untilAborted(mayStop.signal)),
    })
  const shards = (name: string, kind: string) =>
    tab.getByRole('row').filter({ hasText: name }).locator(kind)
  work('first')
  await shards('first', '.shard[title]').nth(9).waitFor()
  work('second')
  await shards('first', '.leaving').nth(4).waitFor()
  expect(await shards('second', '.coming bdi').allInnerTexts()).toEqual(
    await shards('first', '.leaving bdi').allInnerTexts(),
  )
  mayStop.abort()
  await shards('second', '.shard[title]').nth(4).waitFor()
  await sees(tab, 'Each has an owner')
  expect(await act(tab, 'Drain')).toMatch(/hands over 5 shards.* → .*is now draining/)
  await shards('first', '.shard[title]').nth(9).waitFor()
})

inLongRun(test)('a failing shard is shown with its last error', async () => {
  const tab = await open('group?name=metric-fetchers')
  const at = { group: 'metric-fetchers', member: 'second' }
  const { members } = await client.groups.get(at.group)
  const inc = members.find(({ id }) => id === at.member)?.inc ?? 0
  const failures = [{ shard: '3', error: `The command ended with 127. ${'x'.repeat(200)}` }]
  const report = { sequence: 1_000, generation: 0, stopping: [], failures }
  await client.groups.report({ ...at, inc }, report)
  await sees(tab, 'The work fails on 1 shard')
  await sees(tab, 'The command ended with 127.')
})

inLongRun(test)('axe finds nothing, and no page overflows, in either size and theme', async () => {
  const [machine] = (await client.resources.list({ type: 'machine', ns: 'shop' })).resources
  const pages = {
    services: 'Let them go',
    'service?service=orders': 'not here?',
    'instance?service=orders&id=o-1': 'Metadata',
    machines: 'db-1',
    'machine?name=web-3': 'checked by',
    namespaces: 'The online shop',
    [`resource?type=machine&ns=${machine?.ns}&id=${machine?.id}`]: 'Revision',
    keys: 'config/',
    leases: 'holder',
    [`lease?id=${lease}`]: 'It has no keys',
    leaders: 'job-1',
    groups: 'metric-fetchers',
    'group?name=metric-fetchers': 'Assigned by',
    'application?name=checkout': 'Mean response time',
    'application?name=checkout&tab=rules': 'Blocks for 10 s',
    cluster: 'Engine',
    backup: 'Backup file',
    'key?name=config/orders': 'retries',
  }
  const tab = await open()
  const found: unknown[] = []
  const examine = async (page: string) => found.push(...(await flawsOf(tab, page)))
  for (const [page, text] of Object.entries(pages)) {
    await tab.goto(`${server.url}/ui/#${page}`)
    await sees(tab, text)
    await examine(page)
  }
  await press(tab, 'Edit')
  await examine('dialog')
  await tab.keyboard.press('Escape')
  await tab.goto(`${server.url}/ui/#application?name=checkout&tab=rules`)
  await press(tab, 'Add parameter rule')
  await press(tab, 'Add exception')
  await examine('rule')
  expect(found).toEqual([])
})

test('the keyboard alone finds an instance and takes it out of service', async () => {
  const tab = await open()
  const type = async (keys: string, shown: string | RegExp) => {
    for (const key of keys.split(' ')) await tab.keyboard.press(key)
    await sees(tab, shown)
  }
  await sees(tab, 'mailer')
  await type('?', 'Show this list')
  await type('Escape / m a i l', 'service in default')
  await type('Enter', 'm-4')
  await type(
    'ArrowDown ArrowDown ArrowDown ArrowUp Enter',
    /"m-2" of "mailer" is registered and up/,
  )
  await type('Tab Enter', 'mailer then has 3 instances up')
  await type('Tab Enter', 'm-2 is now out of service')
  expect((await client.instance({ service: 'mailer', id: 'm-2' })).status).toBe('out_of_service')
  await type('/ d b', 'machine in shop/db')
  await type('ArrowDown Enter', 'Hostname pattern')
  await type('/ f l a', 'flags/new-checkout')
  await type('Escape / m - 3', 'instance of mailer')
})

inLongRun(test)('an operator changes and deletes an instance, and ends a protection', async () => {
  const at = { service: 'search-index', id: 's-7' }
  const tab = await open('instance?service=search-index&id=s-7')
  expect(await act(tab, 'Put back in service')).toContain('→ s-7 is now up')
  expect(await act(tab, 'Change weight', { Weight: '1000001' })).toContain(
    '→ The field "weight" must be a whole number from 0 to 1000000',
  )
  await press(tab, 'Cancel')
  expect(await act(tab, 'Change weight', { Weight: '5' })).toContain('now has the weight 5')
  expect(await client.instance(at)).toMatchObject({ status: 'up', weight: 5 })
  await act(tab, 'Delete')
  await sees(tab, /was cancelled \d+ s ago/)
  for (let id = 0; id < 12; id += 1)
    await client.register({ service: 'silent', id: `s${id}` }, registration({ ttlMs: 9_000 }))
  await tab.goto(`${server.url}/ui/#service?service=silent`)
  expect(await act(tab, 'Let them go')).toMatch(/removes \d+ instances.* → Ended/)
  await sees(tab, 'No instance is listed')
})

test('a key is found in its folder, saved despite a warning, and rolled back', async () => {
  await client.kv.put('apps/web/app.json', '{"limit": 1}')
  const tab = await open('keys')
  for (const name of ['apps/', 'web/', 'app.json'])
    await tab.getByRole('table').getByRole('link', { name, exact: true }).click()
  await tab.getByRole('link', { name: 'History' }).click()
  await press(tab, 'Turn history on')
  await sees(tab, 'keeps up to 10 earlier versions')
  await edit(tab, '{"limit": 2')
  await sees(tab, 'This is not valid JSON')
  await press(tab, 'Save')
  await sees(tab, 'Saved')
  await tab.getByRole('link', { name: 'History' }).click()
  await tab.getByRole('row', { name: /Version 2.*ago.*current/ }).waitFor()
  await press(tab, 'Roll back')
  expect(await tab.locator('dialog del').innerText()).toBe('{"limit": 2')
  await press(tab, 'Roll back')
  await expect.poll(() => valueOf('apps/web/app.json'), POLL).toBe('{"limit": 1}')
})

test('an edit of a key keeps its lease and its line ends, and never overwrites a newer value', async () => {
  await client.kv.put('motd', 'old')
  const tab = await open('key?name=motd')
  await press(tab, 'Edit')
  await typeValue(tab, 'mine')
  await client.kv.put('motd', 'of\r\nothers', { lease })
  await sees(tab, 'since you began to edit it')
  await press(tab, 'Review')
  await sees(tab, 'so nothing was saved')
  await tab.locator('dialog del', { hasText: 'others' }).waitFor()
  expect(await valueOf('motd')).toBe('of\r\nothers')
  await press(tab, 'Back')
  await press(tab, 'Cancel')
  await edit(tab, 'my\nown')
  await press(tab, 'Save')
  await sees(tab, 'Saved')
  expect(await valueOf('motd')).toBe('my\r\nown')
  expect((await client.kv.get('motd'))?.lease).toBe(lease)
  await editorOf(tab).getByText('own').waitFor()
  await act(tab, 'Delete')
  await sees(tab, 'This key does not exist')
  expect(await tab.locator('.events :is(code, small)').allInnerTexts()).toEqual([
    'deleted',
    'my own',
    'of others',
  ])
})

inLongRun(test)(
  'a limit survives a conflict, reaches the machines and is rolled back; a first rule adopts',
  async () => {
    const [at, resource] = [{ app: 'checkout', kind: 'flow' } as const, 'GET /cart']
    const onMachines = (kind: string) => sentinel.machines.map(({ rules }) => rules.get(kind))
    const tab = await open()
    await press(tab, 'Find a service, instance, machine or key /')
    await tab
      .getByLabel('Find', { exact: true })
      .last()
      .fill(sentinel.machines[0]?.id ?? '')
    await tab.getByRole('link', { name: 'Sentinel machine of checkout' }).click()
    await tab.getByRole('link', { name: 'Calls' }).click()
    const card = tab.locator('.card', { hasText: resource })
    await card.getByRole('img', { name: /highest values: \d\d passed, 0 blocked/ }).waitFor()
    await card.getByRole('button', { name: 'Limit this resource' }).click()
    await tab.getByLabel('Limit', { exact: true }).fill('5')
    const theirs = { resource: 'theirs', count: 1, id: 7 }
    await client.sentinel.putRules(at, [theirs])
    await press(tab, 'Save')
    await sees(tab, 'nothing was saved')
    expect(await tab.locator('dialog ins').innerText()).toBe('theirs: At most 1 call a second')
    await press(tab, 'Save')
    const rules = [theirs, { resource, count: 5 }]
    await expect.poll(() => onMachines('flow'), POLL).toMatchObject([rules, rules])

    await tab.getByRole('link', { name: 'Rules' }).click()
    await tab.getByRole('button', { name: 'History' }).first().click()
    await tab.locator('dialog summary').nth(1).click()
    await press(tab, 'Roll back to this version')
    await press(tab, 'Roll back')
    await expect.poll(async () => (await client.sentinel.rules(at)).rules, POLL).toEqual([theirs])

    await press(tab, 'Add system rule')
    await tab.getByLabel('Incoming calls per second').fill('900')
    await press(tab, 'Adopt theirs first')
    await sees(tab, 'CPU usage (%): at most 90')
    await press(tab, 'Save')
    const both = [{ highestCpuUsage: 0.9 }, { qps: 900 }]
    await expect.poll(() => onMachines('system'), POLL).toMatchObject([both, both])
  },
)

test('an operator moves a subtree, and finds, edits and deletes a resource in it', async () => {
  const tab = await open('namespaces?ns=shop')
  await client.namespaces.create('', { name: 'eu', kind: 'inner' })
  expect(await act(tab, 'Move', { Parent: 'eu' })).toMatch(
    /with 2 namespaces below.* → Moved shop to eu\/shop/,
  )
  await tab.getByRole('link', { name: 'eu', exact: true }).waitFor()
  await tab.getByLabel('Filter or search').fill('10.5.1.3')
  await tab.getByRole('link', { name: 'db-3' }).click()
  await sees(tab, 'Revision')
  await act(tab, 'Edit', { 'ip (optional)': '', 'Name 1': 'rack', 'Value 1': 'r9' })
  const { hits } = await client.search({ value: 'r9' })
  expect(hits.map(({ ns, properties }) => [ns, properties['ip']])).toEqual([
    ['eu/shop/db', undefined],
  ])
  await act(tab, 'Delete')
  expect((await client.search({ value: 'r9' })).hits).toEqual([])
})

inLongRun(test)(
  'the keyboard opens the tree, and forms change a rule and add a machine that it places',
  async () => {
    const tab = await open('namespaces')
    const oslo = tab.getByRole('link', { name: 'oslo', exact: true })
    await oslo.press('ArrowLeft')
    await tab.keyboard.press('ArrowLeft')
    await oslo.waitFor({ state: 'detached' })
    await tab.keyboard.press('ArrowRight')
    await oslo.click()
    await sees(tab, 'r03')
    expect(await act(tab, 'Edit', { pattern: '^osl-' })).toContain('→ Saved sites/oslo')
    await tab.getByRole('link', { name: 'Machines' }).click()
    const fields = { hostname: 'osl-1', 'Name 1': 'unit', 'Value 1': '07' }
    expect(await act(tab, 'Add machine', fields)).toMatch(/→ Added .*osl-1.* to sites\/oslo/)
    expect(await act(tab, 'Add machine', fields)).toContain('already in the tree')
    const { resources } = await client.resources.list({ type: 'machine', ns: 'sites/oslo' })
    expect(resources).toMatchObject([{ properties: { hostname: 'osl-1', unit: '07' } }])
  },
)

test('a spreadsheet is imported only after its preview, and exported', async () => {
  const ns = 'sites/cologne'
  const stored = async () =>
    (await client.resources.list({ type: 'machine', ns })).resources.map((one) => one.properties)
  await client.resources.add({ type: 'machine', ns }, { properties: { hostname: 'old' } })
  const tab = await open(`import?ns=${ns}`)
  const choose = (text: string) =>
    tab
      .getByLabel('File', { exact: true })
      .setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer: Buffer.from(text, 'latin1') })
  await choose('Device;town\r\nk-1;Köln\r\nk-1;Bonn\r\n')
  await sees(tab, 'not valid UTF-8 in line 2')
  await tab.getByLabel('Encoding').selectOption('windows-1252')
  await tab.getByLabel('Column with the hostname').selectOption('Device')
  await tab.getByLabel('Remove').check()
  await press(tab, 'Preview')
  await sees(tab, 'rows 2, 3')
  expect(await tab.getByRole('button', { name: 'Import' }).count()).toBe(0)
  await choose('Device;town\r\nk-1;Köln\r\n')
  await sees(tab, 'has 1 row')
  await press(tab, 'Preview')
  await sees(tab, '1 to add, 1 to remove')
  expect(await stored()).toMatchObject([{ hostname: 'old' }])
  await press(tab, 'Import and remove 1')
  await sees(tab, 'Imported: 1 added, 1 removed')
  expect(await stored()).toMatchObject([{ hostname: 'k-1', town: 'Köln' }])
  const [download] = await Promise.all([tab.waitForEvent('download'), act(tab, 'Export')])
  expect(readFileSync(await download.path(), 'utf8')).toMatch(/k-1,.*Köln/)
})

test('an escaped name is shown and found as its original', async () => {
  const at = { service: escapeName('订单 v2'), id: escapeName('主机+1') }
  await client.register(at, registration())
  const tab = await open('services?q=单')
  await tab.getByRole('link', { name: '订单 v2' }).click()
  await tab.getByRole('link', { name: '主机+1' }).click()
  expect(await act(tab, 'Delete')).toMatch(/cancels 主机\+1. 订单 v2 then/)
  await sees(tab, /"主机\+1" of "订单 v2" was cancelled/)
})

test('markup, right-to-left text and emoji stay text', async () => {
  const text = `<img src=x onerror="alert(1)"></td>'$(id)' #?&% \u202Eمرحبا 🎉`
  await client.register(
    { service: 'a-odd', id: 'a/b' },
    registration({ version: '<img src=x>🎉', metadata: { [text]: text } }),
  )
  await client.kv.put(text, text)
  const tab = await open()
  await sees(tab, '<img src=x>🎉')
  await tab.locator('[title^="a/b"]').click()
  await sees(tab, 'Metadata')
  expect(await tab.locator('dl').last().textContent()).toBe(text + text)
  await tab.getByRole('link', { name: 'Keys' }).click()
  await tab.getByRole('link', { name: 'onerror' }).first().click()
  await tab.getByRole('table').getByRole('link', { name: '$(id)' }).click()
  // The editor shows a control character as a dot.
  await editorOf(tab).getByText(text.replace('\u202E', '•'), { exact: true }).waitFor()
  expect(await tab.locator('h1').textContent()).toBe(text)
  expect(await tab.locator('.aside .command').textContent()).toContain(
    String.raw`</td>'\''$(id)'\'' `,
  )
  expect(await tab.locator('main img:not(.cm-widgetBuffer)').count()).toBe(0)
})

test('a long table has only the rows near the screen, and reaches its end', async () => {
  await Promise.all(Array.from({ length: 520 }, (_, at) => client.kv.put(`many/${1_000 + at}`, '')))
  const tab = await open('keys?q=many/')
  await press(tab, 'Show more')
  await tab.locator('[aria-rowcount="521"]').waitFor()
  await tab.evaluate('scrollBy(0, 1e6)')
  await sees(tab, 'many/1519')
  expect(await tab.getByRole('row').count()).toBeLessThan(50)
})

test('a downloaded backup restores the catalog, and a wrong file changes nothing', async () => {
  const tab = await open('backup')
  const [download] = await Promise.all([
    tab.waitForEvent('download'),
    press(tab, 'Download a backup'),
  ])
  await client.kv.put('flags/new-checkout', 'off')
  await tab
    .getByLabel('Backup file')
    .setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a\n') })
  await tab.getByRole('alert').waitFor()
  await tab.getByLabel('Backup file').setInputFiles(await download.path())
  await sees(tab, /This replaces the whole catalog.* would delete /)
  expect(await valueOf('flags/new-checkout')).toBe('off')
  await press(tab, 'Restore')
  await sees(tab, /Restored \d+ records/)
  expect(await valueOf('flags/new-checkout')).toBe('on')
})
