/**
 * Creates what the examples of the route tables expect, and fills in the ids that a node has chosen.
 * `Sequence` in `sound-calls.ts` does the same for a node in the process of a test.
 *
 * @module
 */

import { API_BASE, MACHINE_SERVICE } from '@rollcall/protocol'
import { lineOf } from '../../../../packages/server/src/testing/routes/sound-calls.ts'
import { isObject, valueAt, type Answer, type Json } from '../judge/answer.ts'
import { isSuccess, type Subject } from '../recording.ts'
import { untilAssigned } from './worker-groups.ts'
import type { Example } from './variants.ts'

const CHANGE = 'change-1'
const DAY_MS = 86_400_000
/** The group and the member in the examples. */
const GROUP = 'fetchers'
const MEMBER = 'worker-1'

export class Fixture {
  readonly #node: Subject
  /** The examples have 7 in place of each of these. */
  readonly #ids: Record<string, Json> = { lease: 7, token: 7, inc: 7 }
  #groupCount = 0

  constructor(node: Subject) {
    this.#node = node
  }

  /** Creates the namespaces and the machine that the calls outside of the native table need. */
  async fillCatalog(): Promise<void> {
    await this.#write('POST /namespaces', { name: 'shop', kind: 'inner' })
    await this.#write('POST /namespaces/shop', { name: 'db', kind: 'leaf' })
    await this.#write('POST /namespaces/shop', { name: 'parts', kind: 'inner' })
    const machine = { id: 'm-1', properties: { hostname: 'h1' } }
    await this.#write('POST /resources/machine?ns=pool', machine)
  }

  /** Creates the instance, key, lease or session that a call needs, and returns it with their ids. */
  async prepare<Call extends Example>(call: Call): Promise<Call> {
    const { name, body, query } = call
    await this.#write('PUT /services/web/instances/a', { addresses: ['http://10.0.0.1:80'] })
    await this.#write('PUT /kv/a', 'v')
    if (/^GET .*\/kv-(?:retention|history)/.test(name)) await this.#untilHistoryTrimmed()
    const path = { ...call.path }
    if (path['name'] === GROUP || name.endsWith('/groups'))
      path['name'] = await this.#createGroup(name)
    if (name.includes('/leases/{id}')) path['id'] = await this.#grantLease()
    if (name.includes('{lease}')) path['lease'] = await this.#grantRaftdLease()
    if (name.includes('/sessions/{id}')) path['id'] = await this.#createSession()
    if (name.includes('/resource-changes/{id}')) path['id'] = await this.#makeChange()
    if (isObject(body) && 'lease' in body) this.#ids['lease'] = Number(await this.#grantLease())
    const ids = Object.entries(this.#ids).filter(([field]) => isObject(body) && field in body)
    return {
      ...call,
      path,
      ...(query !== undefined && {
        query: query.replace('inc=7', `inc=${JSON.stringify(this.#ids['inc'])}`),
      }),
      ...(isObject(body) && { body: { ...body, ...Object.fromEntries(ids) } }),
    }
  }

  /** Keeps the parts of an answer that later calls need, and waits for the work that the call starts. */
  async finish(call: Example, answer: Answer): Promise<void> {
    const { name } = call
    // The variants of a call register machines even if the call itself is then refused.
    if (call.path?.['service'] === MACHINE_SERVICE) await this.#untilMachinesPlaced()
    if (!isSuccess(answer)) return
    if (/^PUT .*\/groups\/\{name\}$/.test(name)) await this.#untilCoordinated(call)
    if (/\/(?:acquire|campaign)$/.test(name))
      this.#ids['token'] = valueAt(answer.body, 'token') ?? 7
    if (/^PUT .*\/\{member\}$/.test(name)) this.#ids['inc'] = valueAt(answer.body, 'inc') ?? 7
  }

  /**
   * Replaces all groups with one whose member has its shards and a checkpoint. A long debounce then
   * keeps the coordinator from changing the group between two calls. Returns the name of the group.
   */
  async #createGroup(callName: string): Promise<string> {
    const { body } = await this.#node.send({ line: `GET ${API_BASE}/groups` })
    for (const { name } of valueAt(body, 'groups') as readonly { name: string }[]) {
      await this.#write(`DELETE /groups/${name}?force=true`, undefined)
    }
    // With a new name, no pending plan of the previous group can delay this one.
    this.#groupCount += 1
    const group = `${GROUP}-${this.#groupCount}`
    const source = { count: 6 }
    await this.#write(`PUT /groups/${group}`, { source, debounceMs: 0 })
    // Only a group without members can be deleted.
    if (/^DELETE .*\/groups\/\{name\}$/.test(callName)) return group
    // The example of a join needs a name that no member has.
    const member = /^PUT .*\/\{member\}$/.test(callName) ? 'earlier' : MEMBER
    const lease = Number(await this.#grantLease())
    const joined = await this.#write(`PUT /groups/${group}/members/${member}`, { lease })
    const inc = Number(valueAt(joined.body, 'inc'))
    const token = await untilAssigned(this.#node, { group, name: member, inc }, '0')
    await this.#write(`PUT /groups/${group}`, { source, debounceMs: 60_000 })
    const checkpoint = { member, inc, token, dataBase64: 'MQ==' }
    await this.#write(`PUT /groups/${group}/shards/0/checkpoint`, checkpoint)
    Object.assign(this.#ids, { inc, token })
    return group
  }

  /** The first group starts the coordinator, whose lease then appears in lists and counts. */
  async #untilCoordinated(call: Example): Promise<void> {
    const line = lineOf(call.name, call).replace(/^PUT/, 'GET')
    await this.#node.until(
      'the group has a coordinator',
      line,
      ({ body }) => typeof valueAt(body, 'coordinator') === 'string',
    )
  }

  /** A write deletes surplus versions in the background. A change of any rule waits for that. */
  async #untilHistoryTrimmed(): Promise<void> {
    await this.#write('DELETE /kv-retention?prefix=unused/', undefined)
  }

  /** A node adds a registered machine to a namespace in the background, after a second or two. */
  async #untilMachinesPlaced(): Promise<void> {
    const { body } = await this.#node.send({ line: `GET ${API_BASE}/services/${MACHINE_SERVICE}` })
    for (const { id } of valueAt(body, 'instances') as readonly { id: string }[]) {
      await this.#node.until(
        `the machine ${id} is in a namespace`,
        `GET ${API_BASE}/resources/machine?ns=pool`,
        (answer) => JSON.stringify(answer.body).includes(`"hostname":"${id}"`),
      )
    }
  }

  async #grantLease(): Promise<string> {
    const { body } = await this.#write('POST /leases', { ttlMs: DAY_MS })
    return JSON.stringify(valueAt(body, 'id'))
  }

  async #grantRaftdLease(): Promise<string> {
    const { headers } = await this.#node.send({ line: 'POST /lease/grant?ttl=3600&name=n' })
    return headers['x-lease-id'] ?? ''
  }

  async #makeChange(): Promise<string> {
    await this.#node.send({
      line: `POST ${API_BASE}/resources/note?ns=pool`,
      headers: { 'x-rollcall-change': CHANGE },
      body: { properties: { text: 'a' } },
    })
    return CHANGE
  }

  async #createSession(): Promise<string> {
    const { body } = await this.#node.send({ line: 'PUT /v1/session/create' })
    return valueAt(body, 'ID') as string
  }

  #write(line: string, body: unknown): Promise<Answer> {
    return this.#node.send({ line: line.replace(' ', ` ${API_BASE}`), body })
  }
}
