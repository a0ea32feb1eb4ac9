/**
 * Network namespaces on one bridge, without a link to the network of this machine. They end with
 * their processes. Needs root.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { Child } from '@rollcall/runtime/testing'
import { run } from './programs.ts'

/** A network namespace with one card. */
export interface Plug {
  readonly address: string
  /** The option with which `nsenter` enters it. */
  readonly net: string
  /** Takes its address from the network. */
  readonly unplug: () => Promise<void>
}

/** Starts a command in the network namespace of a plug. Its standard input stays open. */
export function startAt(
  { net }: Plug,
  command: readonly string[],
  env: Readonly<Record<string, string>>,
): Child {
  return new Child({ program: 'nsenter', args: [net, ...command], env, hasInput: true })
}

export class Switch implements AsyncDisposable {
  readonly #holders: Child[] = []
  #bridge = 0
  #plugs = 0

  static async open(): Promise<Switch> {
    const opened = new Switch()
    opened.#bridge = await opened.#namespace()
    await ip(opened.#bridge, ['link add switch up type bridge'])
    return opened
  }

  /** Each plug gets an address that none had before. */
  async add(): Promise<Plug> {
    const number = (this.#plugs += 1)
    const [address, port] = [`10.77.0.${number}`, `port${number}`]
    const own = await this.#namespace()
    await ip(this.#bridge, [
      `link add ${port} up master switch type veth peer name eth0 netns ${own}`,
    ])
    await ip(own, ['link set lo up', 'link set eth0 up', `address add ${address}/24 dev eth0`])
    return { address, net: netOf(own), unplug: () => ip(this.#bridge, [`link delete ${port}`]) }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const holder of this.#holders) await holder.kill9()
  }

  /** Returns the id of a process that keeps a new network namespace alive. */
  async #namespace(): Promise<number> {
    const args = ['--net', 'sh', '-c', 'echo open; exec cat']
    const holder = new Child({ program: 'unshare', args, hasInput: true })
    this.#holders.push(holder)
    await holder.line('that the namespace is open', (line) => line)
    return holder.pid
  }
}

/** Returns the id of the process that `unshare` or `nsenter` has started in a namespace of ids. */
export function innerPid({ pid }: Child): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10)
}

function netOf(pid: number): string {
  return `--net=/proc/${pid}/ns/net`
}

async function ip(namespace: number, commands: readonly string[]): Promise<void> {
  for (const command of commands)
    await run(['nsenter', netOf(namespace), 'ip', ...command.split(' ')])
}
