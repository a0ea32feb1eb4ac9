/**
 * Operations on machines, instances, groups and rules in the dashboard, and its accessibility.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { untilAborted } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { registration } from '../support/http.ts'
import { POLL, startSampleDashboard } from '../support/sample-dashboard.ts'
import { act, flawsOf, press, sees } from '../support/tab.ts'

const { server, client, sentinel, lease, open } = await startSampleDashboard()

test('on a phone, the menu leads to a failing machine, which is drained and put back', async () => {
  const hostname = 'db-6'
  const overrides = async () =>
    (await client.instancesOn(hostname)).instances
      .map(({ id, statusOverride }) => `${id} ${statusOverride}`)
      .sort()
  await client.register({ service: 'pg', id: 'a' }, registration({ hostname }))
  await client.register({ service: 'pg', id: 'b' }, registration({ hostname }))
  await client.register({ service: 'bouncer', id: 'c' }, registration({ hostname, status: 'down' }))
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
  expect(await act(tab, 'Drain all', { Reason: 'new disk' })).toMatch(
    /No instance is then up in pg.* → Drained 2 instances/,
  )
  expect(await overrides()).toEqual(['a out_of_service', 'b out_of_service', 'c out_of_service'])
  await sees(tab, '3 out of service')
  await sees(tab, /Drained .* for .+new disk.+, with a hold until/)
  const late = await client.register({ service: 'pg', id: 'late' }, registration({ hostname }))
  expect(JSON.stringify(late)).toContain('out_of_service')
  await client.cancel({ service: 'pg', id: 'late' })
  await tab.goBack()
  await tab
    .getByRole('row')
    .filter({ hasText: /db-6.*new disk/ })
    .waitFor()
  await tab.goForward()
  await client.machines.drain(hostname, { holdMs: 3_600_000, reason: 'reboot' })
  expect(await act(tab, 'Undo the drain')).toContain('→ Put back 0 instances. Another hold stays')
  expect(await client.machines.drains()).toMatchObject([{ reason: 'new disk' }])
  expect(await act(tab, 'Undo the drain')).toContain('→ Put back 3 instances')
  expect(await overrides()).toEqual(['a undefined', 'b out_of_service', 'c undefined'])
})

test('a form registers a persistent instance, whose failed check is in the list until a cancel', async () => {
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
})

test('a shard is shown at both workers while it moves', async () => {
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

test('a failing shard is shown with its last error', async () => {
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

test('axe finds nothing, and no page overflows, in either size and theme', async () => {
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

test('an operator changes and deletes an instance, and ends a protection', async () => {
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

test('a limit survives a conflict, reaches the machines and is rolled back; a first rule adopts', async () => {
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
})

test('the keyboard opens the tree, and forms change a rule and add a machine that it places', async () => {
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
})
