/**
 * A node that is killed: it restores every change that it answered 200 ms before.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { ServiceView } from '@rollcall/protocol'
import { seededRandom, systemClock, type Random } from '@rollcall/runtime'
import { temporaryFolder, testSeed, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { complaintsIn } from '../support/complaints.ts'
import { call, callJson, instanceUrl, registration, serviceUrl } from '../support/http.ts'
import { passSafeTime } from '../support/safe-time.ts'
import { startServer, type Server } from '../support/spawn-server.ts'
import { Traffic } from '../support/traffic.ts'

const FILE = 'instances.ndjson'
const ROUNDS = 5
const SEED = testSeed()
const REGISTRATIONS_MAX = 150
const STOPPING_MAX_MS = 400

/** When the node is killed: under load, during its last save, or after a SIGTERM. */
const DEATHS = ['at_work', 'writing', 'stopping'] as const
type Death = (typeof DEATHS)[number]

/** The instances that the next process may show. */
interface Possible {
  /** At least those that were confirmed 200 ms before the end, */
  readonly least: ReadonlySet<string>
  /** and only those that were sent. */
  readonly most: ReadonlySet<string>
}

const NOTHING: Possible = { least: new Set(), most: new Set() }

test('a killed node shows the same instances again', async () => {
  await using folder = await temporaryFolder()
  const data = folder.path
  const saved = ['old', 'changed', 'cancelled']
  {
    await using server = await startServer({ data })
    for (const id of saved) await put(server, id, '1')
    expect((await server.stop()).code).toBe(0)
  }
  await using server = await startServer({ data })
  for (let at = 0; at < 20; at += 1) await put(server, `new-${at}`, '1')
  await put(server, 'changed', '2')
  const cancelled = instanceUrl(server.url, 'shop', 'cancelled')
  expect((await call(cancelled, { method: 'DELETE' })).status).toBe(204)
  await passSafeTime(server)
  const before = await versionsOn(server)
  await server.kill9()
  expect(Object.keys(before)).toHaveLength(22)
  expect(before).toMatchObject({ old: '1', changed: '2', 'new-19': '1' })

  await using next = await startServer({ data })
  expect(await versionsOn(next)).toEqual(before)
  expect(complaintsIn(next.stderr)).toEqual([])
  // Again, before the new process has written its first snapshot.
  await put(next, 'later', '1')
  await passSafeTime(next)
  await next.kill9()
  await using last = await startServer({ data })
  expect(await versionsOn(last)).toEqual({ ...before, later: '1' })
})

async function put(server: Server, id: string, version: string): Promise<void> {
  const body = registration({ version })
  await callJson(instanceUrl(server.url, 'shop', id), { method: 'PUT', body })
}

async function versionsOn({ url }: Server): Promise<Record<string, string>> {
  const { instances } = await callJson<ServiceView>(serviceUrl(url, 'shop'))
  return Object.fromEntries(instances.map(({ id, version }) => [id, version]))
}

test(`restores its instances after a kill at a random moment (SEED=${SEED})`, async () => {
  const random = seededRandom(SEED)
  await using folder = await temporaryFolder()
  let possible = NOTHING
  // The first round ends normally, so that a file exists.
  for (let round = 0; round <= ROUNDS; round += 1) {
    await using server = await startServer({ data: folder.path })
    const loaded = await idsOf(server)
    // Compared together with the round, so that a failure shows what to repeat.
    const which = `round ${round} of SEED=${SEED}`
    expect({ which, ...comparison(loaded, possible) }).toEqual({ which, lost: [], invented: [] })
    expect({ which, leftovers: await leftovers(server) }).toEqual({ which, leftovers: [] })
    const complaints = complaintsIn(server.stderr)
    expect({ which, complaints }).toEqual({ which, complaints: [] })

    const death = round === 0 ? undefined : pick(DEATHS, random)
    possible = await liveAndDie(server, { loaded, prefix: String(round), death, random })
  }
})

function comparison(loaded: ReadonlySet<string>, { least, most }: Possible) {
  return {
    lost: [...least].filter((id) => !loaded.has(id)),
    invented: [...loaded].filter((id) => !most.has(id)),
  }
}

interface Life {
  readonly loaded: ReadonlySet<string>
  readonly prefix: string
  /** Absent: the node is stopped normally. */
  readonly death: Death | undefined
  readonly random: Random
}

/** Ends the node at a random moment during registrations. */
async function liveAndDie(server: Server, life: Life): Promise<Possible> {
  const { loaded, prefix, death, random } = life
  const traffic = new Traffic(server.url, prefix)
  const count = 1 + Math.floor(random() * REGISTRATIONS_MAX)
  const enough = () => traffic.confirmed.size >= count || undefined
  await until(`${count} registrations are confirmed`, enough, { everyMs: 1 })

  const least = new Set([...loaded, ...traffic.confirmed])
  await passSafeTime(server)
  await end(server, death, random)
  await traffic.ended
  return { least, most: new Set([...loaded, ...traffic.sent]) }
}

async function end(server: Server, death: Death | undefined, random: Random): Promise<void> {
  if (death === undefined) {
    expect(await server.stop()).toMatchObject({ code: 0 })
    return
  }
  if (death !== 'at_work') server.child.signal('SIGTERM')
  if (death === 'writing') await untilWriting(server)
  // The random moment is the injected fault, not a wait for a condition.
  if (death === 'stopping') {
    await systemClock.sleep(random() * STOPPING_MAX_MS, new AbortController().signal)
  }
  await server.kill9()
}

/** Waits for the unfinished file. A save that was too fast to observe ended with the node. */
async function untilWriting({ data, child }: Server): Promise<void> {
  const seen = () => existsSync(join(data, `${FILE}.tmp`)) || child.hasEnded || undefined
  await until('the last write has begun', seen, { everyMs: 0 })
}

async function idsOf(server: Server): Promise<Set<string>> {
  const { status, text } = await call(serviceUrl(server.url, 'shop'))
  if (status === 404) return new Set()
  return new Set((JSON.parse(text) as ServiceView).instances.map(({ id }) => id))
}

/** Lists unexpected files: unfinished ones, and damaged ones that were set aside. */
async function leftovers({ data }: Server): Promise<readonly string[]> {
  return (await readdir(data)).filter((name) => name.startsWith(`${FILE}.`))
}

function pick<T>(items: readonly [T, ...T[]], random: Random): T {
  return items[Math.floor(random() * items.length)] ?? items[0]
}
