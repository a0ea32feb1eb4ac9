/**
 * Debian machines in a network without a link to any other. They find the packages in `/mnt`.
 *
 * @module
 */

import { appendFile, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder, until, type TemporaryFolder } from '@rollcall/runtime/testing'
import { manualBlocks } from '../../../support/deployments.ts'
import { run } from '../../programs.ts'
import { Switch } from '../../switch.ts'
import { SLOWLY } from '../site.ts'
import { DebianMachine } from './debian-machine.ts'

export const NODES = ['node1', 'node2', 'node3'] as const
export const INCLUDED_ETCD = '/usr/lib/rollcall/libexec/etcd'
/** The first build also builds etcd and nFPM, and the first machine downloads Debian. */
export const SET_UP_WITHIN_MS = 1_800_000

/** Returns the first block of a language below a heading of the guide to upgrades. */
export function upgradeBlock(heading: string, language: string = 'sh'): string {
  return manualBlocks(heading, language, ['docs/operate/upgrading.md'])[0]
}

export class PackageSite implements AsyncDisposable {
  /** The folder that each machine has at `/mnt`. */
  readonly shared: string
  readonly #network: Switch
  readonly #folder: TemporaryFolder
  readonly #machines = new Map<string, DebianMachine>()

  private constructor(network: Switch, folder: TemporaryFolder) {
    this.shared = join(folder.path, 'shared')
    this.#network = network
    this.#folder = folder
  }

  static async open(): Promise<PackageSite> {
    const site = new PackageSite(await Switch.open(), await temporaryFolder())
    await mkdir(site.shared)
    await writeFile(join(site.shared, 'hosts'), '127.0.0.1 localhost\n')
    return site
  }

  /** Runs `npm run package`, which writes to `/mnt/REVISION`. */
  async build(revision: number, formats: readonly string[]): Promise<void> {
    const options = ['--revision', String(revision), '--out', join(this.shared, String(revision))]
    await run(['npm', 'run', 'package', '--', ...options, ...formats])
  }

  async boot(hostnames: readonly string[]): Promise<void> {
    for (const hostname of hostnames) {
      const plug = await this.#network.add()
      await appendFile(join(this.shared, 'hosts'), `${plug.address} ${hostname}\n`)
      const folder = join(this.#folder.path, hostname)
      const machine = await DebianMachine.start({ hostname, plug, folder, shared: this.shared })
      this.#machines.set(hostname, machine)
      await machine.untilBooted()
    }
  }

  on(hostname: string): DebianMachine {
    const machine = this.#machines.get(hostname)
    if (!machine) throw new Error(`There is no machine ${hostname}.`)
    return machine
  }

  /** Runs commands on the workstation, with the files that `rollcall init` has written to `/mnt`. */
  admin(commands: string): Promise<string> {
    return this.on('workstation').run(`cd /mnt/cluster; . ./admin.env\n${commands}`)
  }

  /** Repeats commands of the administrator until they succeed. */
  untilWorks(commands: string): Promise<string> {
    return until(commands, () => this.admin(commands), SLOWLY)
  }

  async untilReady(hosts: readonly string[] = NODES): Promise<void> {
    for (const host of hosts) {
      await this.untilWorks(`curl --fail-with-body --silent 'http://${host}:7070/readyz?catalog=1'`)
    }
  }

  /** Prints the end of each machine's journal. */
  async printJournals(): Promise<void> {
    for (const [hostname, machine] of this.#machines) {
      const { stdout } = await machine.shell('journalctl --lines 25 --output cat')
      process.stderr.write(`--- ${hostname}\n${stdout}\n`)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const each of [...this.#machines.values(), this.#network, this.#folder])
      await each[Symbol.asyncDispose]()
  }
}
