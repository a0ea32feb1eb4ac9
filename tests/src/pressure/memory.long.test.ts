/**
 * Nodes with a small heap survive a program that leaks keys at full speed.
 *
 * @module
 */

import { API_BASE, type Diagnosis, type Problem } from '@rollcall/protocol'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import {
  call,
  callJson,
  instanceUrl,
  registration,
  REPEATED,
  type Answer,
} from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { metric } from '../support/metrics.ts'
import { startServer } from '../support/spawn-server.ts'

const heapOf = (mib: number) => ({ NODE_OPTIONS: `--max-old-space-size=${mib}` })
const WRITERS = 4
const SMALL = Buffer.alloc(200, 'x').toString('base64')
const LARGE = 'x'.repeat(1_000_000)

type Write = (url: string, round: number) => Promise<Answer>

const WRITES = {
  small: (url, round) => {
    const then = Array.from({ length: 1_000 }, (_, n) => ({
      put: { key: `leak/${round}/${n}`, valueBase64: SMALL },
    }))
    return call(`${url}${API_BASE}/txn`, { method: 'POST', body: { then } })
  },
  large: (url, round) => put(url, `leak/${round}/0`, LARGE),
} satisfies Record<string, Write>

const put = (url: string, key: string, body = 'x'): Promise<Answer> =>
  call(`${url}${API_BASE}/kv/${key}`, { method: 'PUT', body })

const register = (url: string, id: string): Promise<Answer> =>
  call(instanceUrl(url, 'web', id), { method: 'PUT', body: registration() })

class Leak {
  #rounds = 0

  /**
   * Writes until the nodes refuse, and returns the refusal. Requests in flight take memory too, so
   * it continues until a single writer is refused.
   */
  async run(url: string, write: Write): Promise<Problem> {
    await Promise.all(Array.from({ length: WRITERS }, () => this.#untilRefused(url, write)))
    return await this.#untilRefused(url, write)
  }

  async remove(url: string): Promise<void> {
    for (let round = 0; round < this.#rounds; round += 1) {
      await callJson(`${url}${API_BASE}/kv?prefix=leak/${round}/`, { method: 'DELETE' })
    }
  }

  async #untilRefused(url: string, write: Write): Promise<Problem> {
    for (;;) {
      this.#rounds += 1
      const { status, text } = await write(url, this.#rounds - 1)
      const problem = status === 200 ? undefined : (JSON.parse(text) as Problem)
      if (problem && !['unavailable', 'outcome_unknown'].includes(problem.code)) return problem
    }
  }
}

async function untilAccepts(url: string): Promise<void> {
  await until(
    'the node accepts a key',
    async () => (await put(url, 'new')).status === 200 || undefined,
  )
}

async function untilHasKeys(url: string): Promise<void> {
  const read = () => call(`${url}${API_BASE}/kv/leak/0/0?consistency=linearizable`, REPEATED)
  await until('the node has the keys', async () => (await read()).status === 200 || undefined)
}

test.for(['small', 'large'] as const)(
  'one node refuses a leak of %s values, starts with it, and recovers after deletes',
  async (size) => {
    await using folder = await temporaryFolder()
    const options = { data: folder.path, env: heapOf(256) }
    const leak = new Leak()
    {
      await using server = await startServer(options)
      const { url } = server
      expect((await register(url, 'before')).status).toBe(201)
      expect(await leak.run(url, WRITES[size])).toMatchObject({
        code: 'engine_full',
        details: { reason: 'memory', limitBytes: 256 * 1_024 ** 2 },
      })
      expect(server.stderr.join('\n')).toContain('memory is full; refusing growth')
      expect(server.stderr.join('\n')).not.toContain('Node.js reported a warning')
      const { risks } = await callJson<Diagnosis>(`${url}${API_BASE}/doctor`)
      expect(risks.map(({ check }) => check)).toContain('memory')
      expect(await metric(url, 'rollcall_memory_live_bytes')).toBeGreaterThan(100 * 1_024 ** 2)
      expect((await register(url, 'after')).status).toBe(201)
      const lease = { method: 'POST', body: { ttlMs: 60_000 } } as const
      const { id } = await callJson<{ id: number }>(`${url}${API_BASE}/leases`, lease)
      expect((await put(url, `workers/a?lease=${id}`)).status).toBe(200)
      const heartbeat = `${instanceUrl(url, 'web', 'before')}/heartbeat`
      expect((await call(heartbeat, { method: 'POST' })).status).toBe(204)
      expect((await call(`${url}${API_BASE}/backup`)).text.slice(-200)).toContain('"end":true')
    }
    await using server = await startServer(options)
    await untilHasKeys(server.url)
    expect(await leak.run(server.url, WRITES[size])).toMatchObject({ code: 'engine_full' })
    await leak.remove(server.url)
    await untilAccepts(server.url)
  },
)

test('a node refuses a backup that does not fit, and restores one that just fits', async () => {
  await using large = await startServer({ env: heapOf(256) })
  await new Leak().run(large.url, WRITES.small)
  const body = await (await fetch(`${large.url}${API_BASE}/backup`)).blob()
  const restore = (url: string) => fetch(`${url}${API_BASE}/restore`, { method: 'POST', body })
  // The program itself takes almost 60 MiB, and a node refuses keys from half of its limit on.
  await using small = await startServer({ env: heapOf(128) })
  expect(await (await restore(small.url)).json()).toMatchObject({ details: { reason: 'memory' } })
  await untilAccepts(small.url)
  await using medium = await startServer({ env: heapOf(192) })
  expect((await restore(medium.url)).status).toBe(200)
  await untilHasKeys(medium.url)
})

test.for(['small', 'large'] as const)(
  'the smallest of three nodes stops a leak of %s values at another, and a new node catches up',
  async (size) => {
    await using nodes = new MemberNodes(heapOf(1_024))
    const small = { env: heapOf(224) }
    await nodes.start('n1')
    await nodes.start('n2', small)
    await nodes.untilVoters('n1', 2)
    const { url } = nodes.server('n1')
    const leak = new Leak()
    const refusal = { code: 'engine_full', details: { reason: 'memory', node: 'n2' } }
    expect(await leak.run(url, WRITES[size])).toMatchObject(refusal)
    expect((await register(url, 'after')).status).toBe(201)

    await nodes.start('n3', { env: heapOf(256) })
    await untilHasKeys(nodes.server('n3').url)
    await nodes.untilVoters('n1', 3)
    // The others keep the limit of a node that is down, so that it can start again.
    await nodes.server('n2').stop()
    expect(await leak.run(url, WRITES[size])).toMatchObject(refusal)
    await nodes.start('n2', small)
    await untilHasKeys(nodes.server('n2').url)

    await leak.remove(nodes.server('n2').url)
    for (const id of ['n1', 'n2', 'n3']) await untilAccepts(nodes.server(id).url)
  },
)
