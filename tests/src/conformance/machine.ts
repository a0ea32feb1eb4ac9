/**
 * A machine with its own address, hostname and processes, and the files of this one. An agent on it
 * sees only the programs that were started there.
 *
 * @module
 */

import { Child, ROOT, type ChildOptions } from '@rollcall/runtime/testing'
import { COMMAND } from '../support/run-cli.ts'
import { innerPid, type Switch } from './switch.ts'

export class Machine implements AsyncDisposable {
  readonly hostname: string
  readonly address: string
  readonly #init: Child
  readonly #started: Child[] = []

  private constructor(hostname: string, address: string, init: Child) {
    this.hostname = hostname
    this.address = address
    this.#init = init
  }

  /** `hosts`: the path of a file that stands in for DNS. */
  static async open(network: Switch, hostname: string, hosts?: string): Promise<Machine> {
    const { address, net } = await network.add()
    const apart = ['unshare', '--uts', '--pid', '--mount-proc', '--kill-child']
    const names = hosts === undefined ? '' : `mount --bind '${hosts}' /etc/hosts;`
    // The shell stays the first process, since it reaps orphans. Patroni would wait for ever for a zombie.
    const script = `hostname ${hostname}; ${names} echo open; cat; exit`
    const args = [net, ...apart, 'sh', '-ec', script]
    const init = new Child({ program: 'nsenter', args, hasInput: true })
    await init.line('that the machine runs', (line) => line)
    return new Machine(hostname, address, init)
  }

  /** The output of all that was started. */
  get log(): string {
    return [
      `--- ${this.hostname}`,
      ...this.#started.map(({ output }) => output.slice(-2_000)),
    ].join('\n')
  }

  /** The option with which `nsenter` enters only the network of the machine. */
  get net(): string {
    return `--net=/proc/${innerPid(this.#init)}/ns/net`
  }

  /** The program ends with the machine. */
  start(command: readonly string[], env: ChildOptions['env'] = {}): Child {
    const child = this.#enter(command, env)
    this.#started.push(child)
    return child
  }

  /** Returns the stdout of a command, whatever its exit code. */
  async output(command: readonly string[]): Promise<string> {
    const child = this.#enter(command, {})
    await child.ended
    return child.stdout.join('\n')
  }

  /** Returns the body, which is empty without an answer within a second. `options` are curl's. */
  get(url: string, options: readonly string[] = []): Promise<string> {
    return this.output(['curl', '--silent', '--noproxy', '*', '--max-time', '1', ...options, url])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#init.kill9()
    for (const child of this.#started) await child.kill9()
  }

  #enter(command: readonly string[], env: NonNullable<ChildOptions['env']>): Child {
    const target = ['--target', String(innerPid(this.#init)), `--wd=${ROOT}`]
    const args = [...target, '--net', '--uts', '--pid', '--mount', ...command]
    return new Child({ program: 'nsenter', args, env })
  }
}

export function rollcall(...args: readonly string[]): string[] {
  return [process.execPath, COMMAND, ...args]
}

/** Sends a signal to a program of a machine, and waits for its end. */
export async function stop(started: Child, signal: NodeJS.Signals): Promise<void> {
  process.kill(innerPid(started), signal)
  await started.waitForEnd()
}

/** Stops a program with SIGSTOP: its port stays open. Returns a function that continues it. */
export function hang(started: Child): () => void {
  const pid = innerPid(started)
  process.kill(pid, 'SIGSTOP')
  return () => {
    process.kill(pid, 'SIGCONT')
    // `nsenter` stops together with its child.
    started.signal('SIGCONT')
  }
}
