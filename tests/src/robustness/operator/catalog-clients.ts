/**
 * The clients of the catalog during the life of a cluster. They work in rounds, each with keys of its
 * own, so that a round can be checked as soon as it ends. Later rounds must leave its keys as they are.
 *
 * @module
 */

import type { KvList } from '@rollcall/protocol'
import type { Random } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { textOf, type CatalogClient } from '../../support/catalog-client.ts'
import type { Grant } from '../model/grant.ts'
import { CatalogLoad } from '../traffic/catalog-load.ts'
import type { Recorder } from '../traffic/recorder.ts'
import { LINEARIZABLE } from '../traffic/traffic.ts'
import { judgeKept, judgeRecovered, type Content } from '../validation/content.ts'
import { judge, lockFinding, type Finding } from '../validation/verdict.ts'

/** Leaves most of a small machine to the eight processes of the cluster. */
const PAUSE_MAX_MS = 200
/** The keys that end only when a client deletes them. */
const LASTING = ['r/', 'a/', 's/'] as const
const WRITES_MIN = 30
const LOCKS_MIN = 2
const READ_WITHIN_MS = 30_000

export interface CatalogClientsOptions {
  /** One for each node. */
  readonly clients: readonly CatalogClient[]
  readonly urls: readonly string[]
  readonly random: Random
}

/** A round that has ended. */
export interface Round {
  readonly scope: string
  readonly recorder: Recorder
  readonly findings: readonly Finding[]
}

export class CatalogClients {
  readonly #options: CatalogClientsOptions
  readonly #grants: Grant[] = []
  /** The final content of all rounds. */
  readonly #kept = new Map<string, string>()
  #load: CatalogLoad | undefined
  #rounds = 0
  #greatestRevision = 0

  constructor(options: CatalogClientsOptions) {
    this.#options = options
  }

  begin(): void {
    this.#rounds += 1
    const scope = String(this.#rounds)
    this.#load = new CatalogLoad({
      ...this.#options,
      scope,
      pauseMaxMs: PAUSE_MAX_MS,
    })
    if (this.#rounds === 1) return
    // Stands for all earlier rounds, whose revisions must be smaller.
    const earlier = { step: new Map(), invokedMs: 0, returnedMs: 0 }
    this.#load.recorder.writes.push({ ...earlier, revision: this.#greatestRevision })
  }

  /** Marks the begin and the end of a recovery in the running round. */
  expectRecovery(isRecovering: boolean): void {
    this.#running.recorder.isRecovering = isRecovering
  }

  /** Returns a function that says what is missing until the clients have succeeded again. */
  progress(): () => string | undefined {
    const { counts, problems } = this.#running.recorder
    const before = { ...counts }
    const more = (what: string): number => (counts[what] ?? 0) - (before[what] ?? 0)
    return () => {
      if (more('done') >= WRITES_MIN && more('locks') >= LOCKS_MIN) return undefined
      const got = `the clients got only ${more('done')} writes and ${more('locks')} locks`
      return [got, ...problems.slice(-1)].join('; ')
    }
  }

  /** Ends the round, and checks it and the content of these nodes. */
  async end(nodes: readonly number[]): Promise<Round> {
    const recorder = await this.#running.finish()
    this.#load = undefined
    const scope = String(this.#rounds)
    this.#grants.push(...recorder.grants)
    for (const { revision = 0 } of [...recorder.writes, ...recorder.reads]) {
      this.#greatestRevision = Math.max(this.#greatestRevision, revision)
    }
    const contents = await Promise.all(nodes.map((node) => this.#read(node)))
    this.#keep(contents[0] ?? new Map(), scope)
    const locks = lockFinding(this.#grants)
    const kept = {
      check: 'all nodes keep the keys of all rounds',
      judged: `${this.#kept.size} keys`,
      problems: contents.flatMap((found, at) =>
        judgeKept(found, this.#kept).map((problem) => `node ${nodes[at]}: ${problem}`),
      ),
    }
    return { scope, recorder, findings: [...judge(recorder, []), locks, kept] }
  }

  /** Checks what a forced recovery has left of a round, which all nodes must keep from now on. */
  async recovered({ scope, recorder }: Round, node: number, hadRevision: number): Promise<Finding> {
    const includes = (key: string): boolean => isIn(scope, key)
    const found = new Map([...(await this.#read(node))].filter(([key]) => includes(key)))
    const { writes, watched } = recorder
    const before = new Map([...this.#kept].filter(([key]) => includes(key)))
    for (const key of before.keys()) this.#kept.delete(key)
    this.#keep(found, scope)
    return {
      check: 'a recovery keeps what the survivor had',
      judged: `${before.size} keys, of which ${judgeKept(found, before).length} went back`,
      problems: judgeRecovered(found, { writes, watched, includes }, hadRevision),
    }
  }

  abort(): void {
    this.#load?.abort()
  }

  get #running(): CatalogLoad {
    if (!this.#load) throw new Error('No round has begun.')
    return this.#load
  }

  #keep(content: Content, scope: string): void {
    for (const [key, value] of content) if (isIn(scope, key)) this.#kept.set(key, value)
  }

  async #read(node: number): Promise<Content> {
    const client = this.#options.clients[node]
    const read = async (): Promise<Content> => {
      await client?.read<KvList>(`/kv?limit=1&${LINEARIZABLE}`)
      const content = new Map<string, string>()
      for (const prefix of LASTING) {
        const entries = (await client?.list(prefix)) ?? []
        for (const { key, valueBase64 } of entries) content.set(key, textOf(valueBase64))
      }
      return content
    }
    return await until(`node ${node} lists its keys`, read, { withinMs: READ_WITHIN_MS })
  }
}

function isIn(scope: string, key: string): boolean {
  return LASTING.some((prefix) => key.startsWith(`${prefix}${scope}/`))
}
