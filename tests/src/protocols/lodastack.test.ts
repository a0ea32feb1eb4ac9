/**
 * A lodastack session against a real node.
 *
 * @module
 */

import { expect, test } from 'vitest'
import { callJson, instanceUrl } from '../support/http.ts'
import type { Lodastack } from '../support/lodastack.ts'
import { startRegistry } from '../support/lodastack-node.ts'

test('manages namespaces and agents: match, search, move, rename, report, backup, wipe and restore', async () => {
  // Otherwise active machines would be added again before their namespaces are deleted.
  const env = { ROLLCALL_MACHINES_REGISTER: 'false' }
  await using node = await startRegistry({ env })
  const { client } = node
  await client.grow(
    ['product.loda', '1'],
    ['web.product.loda', '0', '^web-'],
    ['all.product.loda', '0', '-1$'],
    ['db.product.loda', '0', '^db-'],
  )
  const names = [...Array.from({ length: 12 }, (_, at) => `web-${at}`), 'db-1', 'stray']
  const places = await Promise.all(names.map((name) => client.register(name, { sn: `SN-${name}` })))
  expect(places.map((found) => Object.keys(found).sort())).toEqual(
    names.map((name) => placesOf(name)),
  )
  expect(await client.machines('web.product.loda')).toHaveLength(12)
  await Promise.all(names.map((name) => client.report(name, { newiplist: ['10.0.0.1'] })))
  const agents = await client.ask<Record<string, object>>('GET', '/agents')
  expect(Object.keys(agents).sort()).toEqual([...names].sort())
  expect(agents['web-1']).toMatchObject({ ns: expect.arrayContaining(['web.product.loda']) })

  expect(Object.keys(await client.search({ k: 'hostname', v: 'web-1' })).sort()).toEqual(
    placesOf('web-1'),
  )
  const fuzzy = await client.search({ v: '^web-1[01]$', mod: 'fuzzy' })
  expect(fuzzy['web.product.loda']?.map(({ hostname }) => hostname).sort()).toEqual([
    'web-10',
    'web-11',
  ])

  const stray = places.at(-1)?.['pool.loda'] ?? ''
  const move = { from: 'pool.loda', to: 'db.product.loda', type: 'machine', resourceid: stray }
  await client.ask('PUT', '/resource/move', move)
  await client.ask('PUT', '/ns', { ns: 'product.loda', name: 'shop' })
  expect(await client.register('stray')).toEqual({ 'db.shop.loda': stray })

  const change = { update: true, oldhostname: 'web-1', sn: 'SN-web-1' }
  await client.report('web-99', { ...change, oldiplist: ['10.0.0.1'], newiplist: ['10.0.0.9'] })
  expect(await client.search({ v: 'web-1' })).toEqual({})
  const renamed = await client.search({ k: 'ip', v: '10.0.0.9' })
  expect(Object.keys(renamed).sort()).toEqual(['all.shop.loda', 'web.shop.loda'])
  const instance = await callJson(instanceUrl(node.server.url, 'infra.machine', 'web-99'))
  expect(instance).toMatchObject({ status: 'up', tags: ['lodastack'] })

  const before = await contentOf(client)
  const { bytes: backup } = await client.raw('/db/backup')
  const all = [...new Set((await client.machines('loda')).map(({ hostname }) => hostname))]
  const wipe = all.map((hostname) => ({ ns: '', type: 'machine', resourceid: hostname }))
  await client.send('DELETE', '/resource/list', wipe)
  for (const ns of ['web.shop.loda', 'all.shop.loda', 'db.shop.loda', 'shop.loda']) {
    await client.ask('DELETE', '/ns', { ns })
  }
  expect((await client.tree()).children.map(({ name }) => name)).toEqual(['pool'])

  const restored = await client.raw('/db/restore', { method: 'POST', bytes: backup })
  expect(restored.status).toBe(200)
  expect(await contentOf(client)).toEqual(before)

  await using fresh = await startRegistry({ args: ['--engine', 'memory'] })
  const elsewhere = await fresh.client.raw('/restore', { method: 'PUT', bytes: backup })
  expect(elsewhere.status).toBe(200)
  expect(await contentOf(fresh.client)).toEqual(before)
})

function placesOf(hostname: string): string[] {
  const places = [
    ...(hostname.endsWith('-1') ? ['all.product.loda'] : []),
    ...(hostname.startsWith('db-') ? ['db.product.loda'] : []),
    ...(hostname.startsWith('web-') ? ['web.product.loda'] : []),
  ]
  return places.length > 0 ? places : ['pool.loda']
}

/** The tree, and every row with its namespace. */
async function contentOf(client: Lodastack) {
  const leaves = await client.ask<readonly string[]>('GET', '/ns', { format: 'list' })
  const rows = await Promise.all(leaves.map((ns) => client.machines(ns)))
  return { tree: await client.tree(), rows: leaves.map((ns, at) => [ns, rows[at]]) }
}
