/**
 * The cluster of the production guide with an agent, and the steps that an operator can take on it.
 *
 * @module
 */

import { readdirSync, readFileSync } from 'node:fs'
import { until, type Child } from '@rollcall/runtime/testing'
import { manualCommands } from '../../support/deployments.ts'
import type { CliResult } from '../../support/run-cli.ts'
import { GuideSite, NODES, type Host } from '../deploy/guide-site.ts'
import { stop } from '../machine.ts'
import { innerPid } from '../switch.ts'

export interface Answer {
  /** 0 without an answer. */
  readonly status: number
  readonly body: string
}

/** Each try starts a process, and several clusters share the machine. */
export const SLOWLY = { everyMs: 2_000 } as const
export const AGENT_HOST = 'web1'
export const BOOT_ID = '/proc/sys/kernel/random/boot_id'
/** A node without a majority answers a write only after its own timeout. */
const ANSWER_WITHIN_S = 4

export class Cluster implements AsyncDisposable {
  readonly site: GuideSite
  /** The hosts in the operator's `ROLLCALL_SERVER`. */
  servers: readonly Host[] = NODES
  /** The keys whose write a node has acknowledged. */
  readonly keys: string[] = []
  readonly #units = new Map<Host, Child>()

  private constructor(site: GuideSite) {
    this.site = site
  }

  /** Follows the guide up to the start of the nodes. */
  static async install(): Promise<Cluster> {
    const cluster = new Cluster(await GuideSite.open())
    await cluster.run('workstation', manualCommands('2. Create the configuration'))
    for (const host of NODES) await cluster.installNode(host)
    await cluster.installAgent(AGENT_HOST)
    return cluster
  }

  /** The end of the output of each node and agent. */
  get log(): string {
    const tails = Array.from(
      this.#units,
      ([host, unit]) => `--- ${host}\n${unit.output.slice(-2_500)}`,
    )
    return tails.join('\n')
  }

  async installNode(host: Host): Promise<void> {
    await this.admin(`cp -r config rollcall.env '${this.site.path(host)}'`)
    await this.run(host, manualCommands('3. Start the nodes'))
    // Nodes recognize a shared machine by the boot id of its kernel.
    await this.run(host, `hostname > /var/boot_id; mount --bind /var/boot_id ${BOOT_ID}`)
    // No load balancer needs the delay.
    await this.set(host, 'ROLLCALL_STOP_DELAY', '0s')
  }

  async installAgent(host: Host): Promise<void> {
    await this.admin(`cp -r agent '${this.site.path(host)}'`)
    await this.run(host, manualCommands('5. Connect agents and teams'))
  }

  /** Installs files from the operator's folder `config`, as in step 3 of the guide. */
  async installFiles(hosts: readonly Host[], ...names: readonly string[]): Promise<void> {
    const files = names.map((name) => `'${this.site.path('workstation')}/cluster/config/${name}'`)
    for (const host of hosts)
      await this.run(host, `install -m 0640 -g rollcall ${files.join(' ')} /etc/rollcall/`)
  }

  /** Runs commands as root on a machine. Returns the stdout, and rejects if a command fails. */
  run(host: Host, commands: string): Promise<string> {
    return this.site.run(host, commands)
  }

  /** Runs commands on the workstation, with `admin.env`. Rejects if a command fails. */
  admin(commands: string): Promise<string> {
    return this.site.run('workstation', this.#asAdmin(commands))
  }

  /** Like `admin`, but returns the result of a failed command too. */
  attempt(commands: string): Promise<CliResult> {
    return this.site.shell('workstation', this.#asAdmin(commands))
  }

  /** Sends a request from the workstation to one node. With `body`, the request is a PUT. */
  async request(host: Host, path: string, body?: object): Promise<Answer> {
    const options = [
      `--silent --noproxy '*' --max-time ${ANSWER_WITHIN_S} --write-out '\\n%{http_code}'`,
      '--cacert "$ROLLCALL_CA" --header "Authorization: Bearer $(cat admin.token)"',
      body ? `--request PUT --json '${JSON.stringify(body)}'` : '',
    ]
    const { stdout } = await this.attempt(`curl ${options.join(' ')} 'https://${host}:7070${path}'`)
    return { status: Number(stdout.slice(-3)), body: stdout.slice(0, -4) }
  }

  /** Whether a new TCP connection from one machine to another succeeds. */
  async connects(from: Host, to: Host, port: number): Promise<boolean> {
    const { code } = await this.site.shell(from, `timeout 2 bash -c ': < /dev/tcp/${to}/${port}'`)
    return code === 0
  }

  /** Overrides a variable of a node, from its next start on. */
  async set(host: Host, name: string, value: string): Promise<void> {
    await this.run(host, `echo '${name}=${value} # override' >> /etc/rollcall/rollcall.env`)
  }

  /** Undoes `set`. */
  async unset(host: Host, name: string): Promise<void> {
    await this.run(host, `sed -i '/^${name}=.* # override$/d' /etc/rollcall/rollcall.env`)
  }

  /** Starts the node of a machine, or the agent of a machine without a node. Does not wait for it. */
  launch(host: Host): Child {
    const unit = this.site.startUnit(host, host.startsWith('node') ? 'rollcall' : 'rollcall-agent')
    this.#units.set(host, unit)
    return unit
  }

  /** Starts nodes, and waits until they listen. */
  async start(...hosts: readonly Host[]): Promise<void> {
    const listens = (line: string): true | undefined =>
      line.startsWith('listening on ') || undefined
    await Promise.all(hosts.map((host) => this.launch(host).line('that it listens', listens)))
  }

  async stop(host: Host, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (!this.unit(host).hasEnded) await stop(this.unit(host), signal)
  }

  async restart(host: Host): Promise<void> {
    await this.stop(host)
    await this.start(host)
  }

  /** Restarts one node at a time, as the manual describes. */
  async restartInTurn(hosts: readonly Host[] = NODES): Promise<void> {
    for (const host of hosts) {
      await this.restart(host)
      await this.untilReady(host)
    }
  }

  async untilReady(host: Host): Promise<void> {
    const isReady = async (): Promise<true> => {
      const { status, body } = await this.request(host, '/readyz?catalog=1')
      if (status !== 200) throw new Error(`${status} ${body}`)
      return true
    }
    await until(`${host} is ready`, isReady, { everyMs: 1_000 })
  }

  unit(host: Host): Child {
    const unit = this.#units.get(host)
    if (!unit) throw new Error(`Nothing was started on ${host}.`)
    return unit
  }

  /** Returns the id of the etcd process that a node has started. */
  etcdPid(host: Host): number {
    const isEtcd = (pid: number): boolean => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'etcd\n'
    const pid = descendantsOf(innerPid(this.unit(host))).find(isEtcd)
    if (pid === undefined) throw new Error(`${host} runs no etcd.`)
    return pid
  }

  /** Returns the leader of the catalog, and then its two followers. */
  async roles(): Promise<readonly [Host, Host, Host]> {
    const table = await this.admin('rollcall members')
    const leader = NODES.find((host) => new RegExp(`^${host} .* leader`, 'm').test(table))
    const [first, second] = NODES.filter((host) => host !== leader)
    if (!leader || !first || !second) throw new Error(`The catalog has no leader:\n${table}`)
    return [leader, first, second]
  }

  /** Adds a rule of nftables to the network namespace of a machine. */
  async filter(host: Host, hook: 'input' | 'output', rule: string): Promise<void> {
    const chain = `chain ${hook} { type filter hook ${hook} priority 0; ${rule}; }`
    await this.run(host, `echo 'table ip firewall { ${chain}; }' | nft --file -`)
  }

  async openFirewall(...hosts: readonly Host[]): Promise<void> {
    for (const host of hosts) await this.run(host, 'nft delete table ip firewall')
  }

  /** Returns the addresses of machines as a set of nftables. */
  addresses(...hosts: readonly Host[]): string {
    return `{ ${hosts.map((host) => this.site.on(host).address).join(', ')} }`
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.site[Symbol.asyncDispose]()
  }

  #asAdmin(commands: string): string {
    const servers = this.servers.map((host) => `https://${host}:7070`).join(',')
    return `cd cluster; . ./admin.env; ROLLCALL_SERVER=${servers}\n${commands}`
  }
}

function descendantsOf(pid: number): number[] {
  return readdirSync(`/proc/${pid}/task`)
    .flatMap(
      (task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').match(/\d+/g) ?? [],
    )
    .flatMap((child) => [Number(child), ...descendantsOf(Number(child))])
}
