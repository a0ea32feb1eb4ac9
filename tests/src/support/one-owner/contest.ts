/**
 * Two processes of `lock`, `leader` or `work` that compete, and what can happen to them.
 *
 * @module
 */

import { appendFileSync, rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { sample, type Random } from '@rollcall/runtime'
import { TcpProxy, until, type Child } from '@rollcall/runtime/testing'
import { runs } from '../processes.ts'
import { startCli } from '../run-cli.ts'
import { FAULTS, turnsIn, type Turn } from './item-log.ts'

const JOB = fileURLToPath(new URL('job.sh', import.meta.url))
const STYLES = ['foreground', 'background', 'timeout', 'daemon']

export interface ContestOptions {
  /** The command line up to its options. */
  readonly words: readonly string[]
  /** How many locks, leads or shards there are. */
  readonly subjects: number
  /** `HOST:PORT` of the node. */
  readonly node: string
  readonly log: string
  readonly random: Random
  /** Whether the registry knows both processes. */
  readonly hasBoth: () => Promise<boolean>
}

interface Wrapper {
  readonly name: string
  readonly child: Child
  readonly proxy: TcpProxy
}

export class Contest implements AsyncDisposable {
  readonly #options: ContestOptions
  readonly #all: Wrapper[] = []

  private constructor(options: ContestOptions) {
    this.#options = options
  }

  static async start(options: ContestOptions): Promise<Contest> {
    writeFileSync(options.log, '')
    const contest = new Contest(options)
    await contest.#settle()
    return contest
  }

  turns(): readonly Turn[] {
    return turnsIn(this.#options.log)
  }

  /** The output of all processes, for the report of a failure. */
  output(): string {
    return this.#all.map(({ name, child }) => `${name}: ${child.stderr.join('\n')}`).join('\n')
  }

  async stopOwner(signal: NodeJS.Signals): Promise<void> {
    await this.#stop(this.#owner(), signal)
    await this.#settle()
  }

  async restartAll(): Promise<void> {
    for (const wrapper of this.#running()) {
      await this.#stop(wrapper, 'SIGTERM')
      await this.#settle()
    }
  }

  killOwner(): Promise<void> {
    return this.#withFaults(async () => {
      const owner = this.#owner()
      await owner.child.stop('SIGKILL')
      await this.#untilReplaced(owner)
    })
  }

  /** `signal`: the owner is told to stop at the same time, which begins its long grace. */
  cutOwner(signal?: NodeJS.Signals): Promise<void> {
    return this.#withFaults(async () => {
      const owner = this.#owner()
      owner.proxy.cut()
      if (signal) owner.child.signal(signal)
      await this.#untilReplaced(owner)
      owner.proxy.mend()
      if (signal || this.#isLock()) await owner.child.waitForEnd()
    })
  }

  /** Lasts until every process has lost its lease. Only the owner of a lock may give up. */
  async cutAll(): Promise<void> {
    const [all, owner] = [this.#running(), this.#owner()]
    // The first worker to return may get all shards. It can hand some over only after the faults.
    await this.#withFaults(async () => {
      const from = all.map(({ child }) => child.stderr.length)
      for (const { proxy } of all) proxy.cut()
      const hasLost = ({ child }: Wrapper, at: number) =>
        child.stderr.slice(from[at]).some((line) => line.includes('is lost'))
      await until('all have lost their leases', () => all.every(hasLost) || undefined)
      for (const { proxy } of all) proxy.mend()
      if (this.#isLock()) await owner.child.waitForEnd()
    })
    const ended = all.filter((one) => one.child.hasEnded && !(this.#isLock() && one === owner))
    if (ended.length > 0) throw new Error(`${ended[0]?.name} has not survived the outage.`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { child, proxy } of this.#all) {
      await child.kill9()
      await proxy[Symbol.asyncDispose]()
    }
    await until('no program runs', () => !this.turns().some(({ pid }) => runs(pid)) || undefined)
  }

  async #stop({ name, child }: Wrapper, signal: NodeJS.Signals): Promise<void> {
    await child.stop(signal)
    const left = this.turns().find(({ wrapper, pid }) => wrapper === name && runs(pid))
    if (left) throw new Error(`Program ${left.pid} has outlived ${name}.`)
  }

  /** The programs ignore all signals meanwhile. */
  async #withFaults(step: () => Promise<void>): Promise<void> {
    const { log } = this.#options
    appendFileSync(log, `${FAULTS.begin}\n`)
    writeFileSync(`${log}.stubborn`, '')
    await step()
    rmSync(`${log}.stubborn`)
    await this.#settle()
    appendFileSync(log, `${FAULTS.end}\n`)
  }

  async #untilReplaced(owner: Wrapper): Promise<void> {
    const isReplaced = () => this.#current().every(({ wrapper }) => wrapper !== owner.name)
    await until(`${owner.name} is replaced`, () => isReplaced() || undefined)
  }

  /** Starts the missing processes, and waits until all work is done, by as many as possible. */
  async #settle(): Promise<void> {
    const { subjects, hasBoth } = this.#options
    while (this.#running().length < 2) await this.#add()
    await until('all work is done', async () => {
      const working = this.#current().filter(({ pid }) => runs(pid))
      const wrappers = new Set(working.map(({ wrapper }) => wrapper))
      const isSpread = working.length === subjects && wrappers.size === Math.min(2, subjects)
      return (isSpread && (await hasBoth())) || undefined
    })
  }

  async #add(): Promise<void> {
    const { words, node, log, random } = this.#options
    const name = `${words[0]}-${this.#all.length + 1}`
    const proxy = await TcpProxy.open(node)
    const [style = ''] = sample(STYLES, 1, random)
    const options = ['--server', `http://${proxy.address}`, '--ttl', '5s', '--grace', '10m']
    const env = { WRAPPER: name, LOG: log, STYLE: style }
    this.#all.push({ name, proxy, child: startCli([...words, ...options, '--', 'sh', JOB], env) })
  }

  #running(): readonly Wrapper[] {
    return this.#all.filter(({ child }) => !child.hasEnded)
  }

  /** The last turn of each subject. */
  #current(): readonly Turn[] {
    return [...new Map(this.turns().map((turn) => [turn.subject, turn])).values()]
  }

  #owner(): Wrapper {
    const [turn] = sample(this.#current(), 1, this.#options.random)
    const owner = this.#all.find(({ name }) => name === turn?.wrapper)
    if (!owner) throw new Error('No process works.')
    return owner
  }

  #isLock(): boolean {
    return this.#options.words[0] === 'lock'
  }
}
