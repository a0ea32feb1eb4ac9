/**
 * One run of a scenario against one version: the nodes that it starts, and their answers.
 *
 * @module
 */

import { hostname } from 'node:os'
import { systemClock } from '@rollcall/runtime'
import { freePort, SentinelStandIn, temporaryFolder, until } from '@rollcall/runtime/testing'
import { valueAt, type Answer } from './judge/answer.ts'
import type { Transcript } from './judge/differences.ts'
import { normalize } from './judge/normalize.ts'
import { Connections, type Request } from './nodes/connections.ts'
import { startNode, type Build, type NodeOptions } from './nodes/node.ts'
import { skipStartPhase } from './nodes/skip-start-phase.ts'

export interface Scenario {
  readonly name: string
  run(recording: Recording): Promise<void>
}

/** A started node, as a scenario uses it. */
export interface Subject {
  /** Sends a request and records the answer. The label must be the same in every run. */
  record(label: string, request: Request): Promise<Answer>
  /** Like `record`, for a valid call. A refusal means that the scenario tests less than it should. */
  recordValid(label: string, request: Request): Promise<Answer>
  /** Sends requests that change nothing all at once, and records their answers. */
  recordAll(requests: readonly (readonly [label: string, request: Request])[]): Promise<void>
  /** Sends a request that only prepares others. */
  send(request: Request): Promise<Answer>
  /** Repeats a read until background work has ended, and records no answer. */
  until(what: string, line: string, isDone: (answer: Answer) => boolean): Promise<Answer>
  /** Moves the clock past the time after a start in which the node marks its lists as incomplete. */
  skipStartPhase(): Promise<void>
  readonly connections: Connections
}

const GRANTS_LEASE = /^POST \/(?:registry\/v1\/leases|lease\/grant)(?:\?|$)/

export class Recording implements AsyncDisposable {
  /** The valid calls that the node refused. */
  readonly refused: string[] = []
  readonly #scenario: string
  readonly #build: Build
  readonly #answers = new Map<string, Answer>()
  readonly #names: Map<string, string>
  readonly #stops: (() => PromiseLike<void>)[] = []

  constructor(scenario: string, build: Build) {
    this.#scenario = scenario
    this.#build = build
    this.#names = new Map([
      [build.version, 'version'],
      [hostname(), 'host name'],
    ])
  }

  async startNode(options: NodeOptions = {}): Promise<Subject> {
    const { server, ports } = await startNode(this.#build, options)
    const connections = new Connections(ports)
    this.#stops.push(() => server[Symbol.asyncDispose]())
    this.#stops.push(() => connections[Symbol.asyncDispose]())
    this.#names.set(server.data, 'data folder')
    for (const [name, port] of Object.entries(ports)) this.#names.set(`${port}`, `${name} port`)
    return this.#subjectOf(server.pid, connections)
  }

  /** Starts the command port of a Sentinel client, which a node may call. */
  async startSentinelMachine(): Promise<SentinelStandIn> {
    const machine = await SentinelStandIn.open(await freePort())
    this.#stops.push(() => machine[Symbol.asyncDispose]())
    this.#names.set(`${machine.port}`, 'machine port')
    return machine
  }

  /** Creates a temporary folder, and returns its path. */
  async createFolder(): Promise<string> {
    const folder = await temporaryFolder()
    this.#stops.push(() => folder[Symbol.asyncDispose]())
    this.#names.set(folder.path, 'folder')
    return folder.path
  }

  /** Records an answer that no request has asked for, such as a push. */
  add(label: string, answer: Answer): void {
    const first = `${this.#scenario}: ${label}`
    let call = first
    for (let count = 2; this.#answers.has(call); count += 1) call = `${first} #${count}`
    this.#answers.set(call, answer)
  }

  transcript(): Transcript {
    const facts = { nowMs: systemClock.wallMs(), names: this.#names }
    return new Map([...this.#answers].map(([call, raw]) => [call, normalize(call, raw, facts)]))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const stop of this.#stops.toReversed()) await stop()
  }

  /** The id of a lease is a random number, which later answers contain in many places. */
  #learnLeaseId({ headers, body }: Answer): void {
    const id = headers['x-lease-id'] ?? valueAt(body, 'id')
    if (typeof id === 'string' || typeof id === 'number') this.#names.set(`${id}`, 'lease id')
  }

  #subjectOf(pid: number, connections: Connections): Subject {
    const send: Subject['send'] = async (request) => {
      const answer = await connections.send(request)
      if (GRANTS_LEASE.test(request.line)) this.#learnLeaseId(answer)
      return answer
    }
    const record: Subject['record'] = async (label, request) => {
      const answer = await send(request)
      this.add(label, answer)
      return answer
    }
    return {
      connections,
      record,
      recordAll: async (requests) => {
        const sent = requests.map(async ([label, request]) => ({
          label,
          answer: await send(request),
        }))
        for (const { label, answer } of await Promise.all(sent)) this.add(label, answer)
      },
      send,
      skipStartPhase: () => skipStartPhase(pid, connections),
      recordValid: async (label, request) => {
        const answer = await record(label, request)
        if (!isSuccess(answer)) this.refused.push(`${this.#scenario}: ${label} (${answer.status})`)
        return answer
      },
      until: (what, line, isDone) =>
        until(`${what}, in ${this.#build.version}`, async () => {
          const answer = await send({ line })
          return isDone(answer) ? answer : undefined
        }),
    }
  }
}

export function isSuccess({ status }: Answer): boolean {
  return typeof status === 'number' ? status < 400 : status === 'NOERROR'
}
