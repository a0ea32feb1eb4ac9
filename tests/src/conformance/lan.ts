/**
 * Machines that know each other by name, in a network without a link to that of this machine. They
 * share a temporary folder.
 *
 * @module
 */

import { appendFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type TemporaryFolder } from '@rollcall/runtime/testing'
import { Machine } from './machine.ts'
import type { Switch } from './switch.ts'

export class Lan<Host extends string> implements AsyncDisposable {
  readonly #network: Switch
  readonly #folder: TemporaryFolder
  readonly #machines = new Map<Host, Machine>()

  protected constructor(network: Switch, folder: TemporaryFolder) {
    this.#network = network
    this.#folder = folder
  }

  /** The output of all that was started. */
  get log(): string {
    return [...this.#machines.values()].map(({ log }) => `${log}\n`).join('')
  }

  on(host: Host): Machine {
    const machine = this.#machines.get(host)
    if (!machine) throw new Error(`There is no machine ${host}.`)
    return machine
  }

  path(name: string): string {
    return join(this.#folder.path, name)
  }

  async file(name: string, text: string): Promise<string> {
    await writeFile(this.path(name), text)
    return this.path(name)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const each of [...this.#machines.values(), this.#network, this.#folder])
      await each[Symbol.asyncDispose]()
  }

  /** The name `registry` leads to the hosts `r1`, `r2` and so on, in that order. */
  protected async openMachines(hosts: readonly Host[]): Promise<void> {
    const names = await this.file('hosts', '127.0.0.1 localhost\n')
    for (const host of hosts) {
      const machine = await Machine.open(this.#network, host, names)
      this.#machines.set(host, machine)
      const alias = /^r\d/.test(host) ? ' registry' : ''
      await appendFile(names, `${machine.address} ${host}${alias}\n`)
    }
  }
}
