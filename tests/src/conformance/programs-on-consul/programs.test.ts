/**
 * Patroni, Vault and OpenTofu use three nodes as their Consul. The tests run in order.
 */

import { until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { stop } from '../machine.ts'
import { becomes } from '../steps.ts'
import { PATRONI_LOCK, startPatroni, type Patroni } from './patroni.ts'
import { NODES, REGISTRY, Site } from './site.ts'
import { prepareTofu, TOFU_LOCK, TOFU_STATE, type Tofu } from './tofu.ts'
import { startVault, VAULT_LOCK, type Vault } from './vault.ts'

const STATE_BYTES = 1_700_000
/** Vault encrypts each folder into 60 to 90 bytes of a key. */
const SECRET = `secret/data/${'prod/eu-west-1/payments/api/db/primary/'.repeat(3)}credentials`

let site: Site
let primary: Patroni
let replica: Patroni
let active: Vault
let standby: Vault
let tofu: Tofu
let applying: Child

beforeAll(async () => {
  site = await Site.open()
  await site.startNodes()
}, 300_000)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.machine.log)
  })
})

afterAll(() => site[Symbol.asyncDispose]())

const keysBelow = (prefix: string) => site.json<string[]>(`http://${REGISTRY}/v1/kv/${prefix}?keys`)
const heldLocks = () =>
  Promise.all([PATRONI_LOCK, VAULT_LOCK, TOFU_LOCK].map((key) => site.heldKey(key)))
const roundsAsLeader = () =>
  primary.child.stderr.filter((line) => line.includes('the leader with the lock')).length

async function expectRoles(): Promise<void> {
  await becomes(() => site.ports('shop-db', 'primary'), [primary.port])
  await becomes(() => site.ports('shop-db', 'replica'), [replica.port])
  await becomes(() => site.ports('vault', 'active'), [active.port])
  await becomes(() => site.ports('vault', 'standby'), [standby.port])
}

test('Patroni elects a primary, and a replica follows it', async () => {
  primary = await startPatroni(site, 1)
  expect(await site.heldKey(PATRONI_LOCK)).toMatchObject({ Value: 'db1' })
  replica = await startPatroni(site, 2)
  await becomes(
    () => replica.status(),
    expect.objectContaining({ role: 'replica', state: 'running' }),
  )
}, 600_000)

test('Vault elects a leader, and stores a secret with a long path', async () => {
  active = await startVault(site, 8_200)
  await site.heldKey(VAULT_LOCK)
  standby = await startVault(site, 8_300, active.keys)
  await becomes(() => active.call('sys/mounts/secret', { type: 'kv-v2' }), {})
  const written = { data: expect.objectContaining({ version: 1 }) as unknown }
  await becomes(
    () => standby.call(SECRET, { data: { password: 'first' } }),
    expect.objectContaining(written),
  )
  const lengths = (await keysBelow('vault/logical/')).map(({ length }) => length)
  expect(Math.max(...lengths)).toBeGreaterThan(1_200)
}, 600_000)

test('OpenTofu locks its state against a second run', async () => {
  tofu = await prepareTofu(site, STATE_BYTES)
  applying = tofu.start('apply', '-auto-approve')
  await applying.line('that it waits', (line) => line.includes('Executing') || undefined)
  const second = tofu.start('plan')
  expect(await second.waitForEnd()).toMatchObject({ code: 1 })
  expect(second.output).toContain('Error acquiring the state lock')
}, 600_000)

test('a rolling restart costs none of them its primary, its leader or its lock', async () => {
  await expectRoles()
  const state = async () => ({
    locks: await heldLocks(),
    postgres: await primary.status(),
    vaultSince: (await active.call('sys/leader'))['active_time'],
  })
  const before = await state()
  expect(before).toMatchObject({
    postgres: { role: 'primary' },
    vaultSince: expect.any(String) as unknown,
  })
  for (const node of NODES) {
    await site.restart(node)
    // That outlasts the two seconds after which Vault and OpenTofu retry.
    const rounds = roundsAsLeader() + 4
    await until('Patroni goes on as the leader', () => roundsAsLeader() >= rounds || undefined)
    expect(await standby.call(SECRET, { data: { password: node } })).toHaveProperty('data.version')
    expect(await state()).toEqual(before)
  }
  await expectRoles()
  expect(primary.child.output).not.toMatch(/demot/i)
  expect(active.child.output).not.toContain('leadership lost')
}, 600_000)

test('OpenTofu saves a large state in chunks, and reads it back', async () => {
  await tofu.finish()
  await applying.succeed()
  expect(await keysBelow(`${TOFU_STATE}/tfstate.`)).toHaveLength(4)
  const reading = tofu.start('output', '-raw', 'large')
  await reading.succeed()
  expect(reading.stdout.join('')).toHaveLength(STATE_BYTES)
  await tofu.start('plan', '-detailed-exitcode').succeed()
})

test('the replica and the standby take over from leaders that stop', async () => {
  await Promise.all([stop(primary.child, 'SIGTERM'), stop(active.child, 'SIGTERM')])
  await becomes(() => site.ports('shop-db', 'primary'), [replica.port])
  await becomes(() => site.ports('vault', 'active'), [standby.port])
  expect(await standby.call(SECRET)).toMatchObject({ data: { data: { password: NODES.at(-1) } } })
})
