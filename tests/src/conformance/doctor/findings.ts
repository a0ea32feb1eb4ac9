/**
 * Runs `rollcall doctor`, and does what its findings say.
 *
 * @module
 */

import { expect } from 'vitest'
import { etcdProgram, isAtLeast } from '../../../../scripts/programs/etcd.mjs'
import { NODES, type Host } from '../deploy/guide-site.ts'
import type { Cluster } from './cluster.ts'
import { use } from './truth.ts'

export interface Finding {
  readonly level: 'risk' | 'note'
  /** Empty for a note. */
  readonly check: string
  /** The nodes that say this about themselves. */
  readonly nodes: readonly string[]
  /** The line that the command prints. */
  readonly text: string
}

interface Report {
  readonly risks: readonly { node: string | null; check: string; message: string }[]
  readonly notes?: readonly string[]
}

const OF_OLD_ETCD: readonly RegExp[] = [
  /etcd 3\.[45]\.\d+ has known faults in leases/,
  /works, but cannot be updated to 3\.6/,
]
/** What is true of every cluster of this test, and the notes that only state what was examined. */
const EXPECTED: readonly RegExp[] = [
  /The data folder "\/var\/lib\/rollcall" is in memory \(tmpfs\)/,
  /^\S+ was not examined: /,
  ...(isAtLeast(etcdProgram(), '3.6') ? [] : OF_OLD_ETCD),
]
const REJOIN = /stop this node, move the folder \S*member\S* out of the data folder, and start/

export async function doctor(cluster: Cluster): Promise<Finding[]> {
  const { code, stdout, stderr } = await cluster.attempt('rollcall doctor --json')
  if (!stdout.startsWith('{')) throw new Error(`doctor has printed no report:\n${stderr}`)
  const { risks, notes = [] } = JSON.parse(stdout) as Report
  expect(code, 'the exit code of doctor').toBe(risks.length > 0 ? 1 : 0)
  const ofRisks = [...new Set(risks.map(({ message }) => message))].map((message): Finding => {
    const equal = risks.filter((risk) => risk.message === message)
    const nodes = equal.flatMap(({ node }) => node ?? [])
    const text = nodes.length === 0 ? message : `${nodes.join(', ')}: ${message}`
    return { level: 'risk', check: equal[0]?.check ?? '', nodes, text }
  })
  const ofNotes = notes.map((text): Finding => ({ level: 'note', check: '', nodes: [], text }))
  return [...ofRisks, ...ofNotes].filter(({ text }) => !EXPECTED.some((one) => one.test(text)))
}

export function linesOf(findings: readonly Finding[]): string[] {
  return findings.map(({ level, check, text }) => `${check || level}: ${text}`)
}

/** An operator who does all that the findings say, without checking their conditions. */
export class Follower {
  /** What the operator has done. */
  readonly steps: string[] = []
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Takes each step once. Returns whether there was a new step. */
  async follow(findings: readonly Finding[]): Promise<boolean> {
    const before = this.steps.length
    for (const { text, nodes } of findings) {
      for (const [, command = ''] of text.matchAll(/"(rollcall [^"]+)"/g)) await this.#run(command)
      const restarted = NODES.find((host) => text.startsWith(`${host} is not ready`))
      if (restarted && text.includes('restart it to join again')) await this.#restart(restarted)
      if (!REJOIN.test(text)) continue
      for (const host of NODES.filter((one) => nodes.includes(one))) await this.#rejoin(host)
    }
    return this.steps.length > before
  }

  async #run(command: string): Promise<void> {
    if (this.steps.includes(command)) return
    this.steps.push(command)
    // Without this option, the recovery only prints its consequences, and asks for the option.
    await this.#cluster.attempt(command.replace(/members recover$/, '$& --force'))
  }

  async #restart(host: Host): Promise<void> {
    const step = `restart ${host}`
    if (this.steps.includes(step)) return
    this.steps.push(step)
    await this.#cluster.restart(host)
  }

  /** The advice begins with "first check that the other nodes accept writes". */
  async #rejoin(host: Host): Promise<void> {
    const step = `move the member of ${host} away`
    if (this.steps.includes(step)) return
    const { writes } = await use(this.#cluster)
    if (NODES.some((other) => other !== host && !writes.includes(other))) return
    this.steps.push(step)
    await this.#cluster.stop(host)
    await this.#cluster.run(host, 'mv /var/lib/rollcall/member "$(mktemp -d)"')
    await this.#cluster.start(host)
  }
}
