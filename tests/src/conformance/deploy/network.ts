/**
 * Machines that run the image in a network of their own, as a container engine would: each with its
 * own address, name and process ids, a read-only root, and no privileges. All mounts and interfaces
 * end with their processes.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { Child, type ChildEnd } from '@rollcall/runtime/testing'
import { IMAGE_PATH, type Image } from './image.ts'
import { run } from './programs.ts'

export interface Launch {
  readonly command: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  /** The folders of this machine, by their paths in the image. */
  readonly mounts: Readonly<Record<string, string>>
}

export interface Machine {
  readonly address: string
  launch(launch: Launch): Child
  /** Takes its address from the network. */
  unplug(): Promise<void>
}

export class Network implements AsyncDisposable {
  readonly #image: Image
  readonly #hosts: string
  readonly #children: Child[] = []
  #switch = 0
  #machines = 0

  private constructor(image: Image, hosts: string) {
    this.#image = image
    this.#hosts = hosts
  }

  /** `hosts`: the path of the file that stands in for DNS. */
  static async open(image: Image, hosts: string): Promise<Network> {
    const network = new Network(image, hosts)
    await network.publish({})
    network.#switch = await network.#namespace()
    await ip(network.#switch, ['link add switch up type bridge'])
    return network
  }

  /** Replaces all names, with their addresses. */
  async publish(names: Readonly<Record<string, string>>): Promise<void> {
    const all = Object.entries({ localhost: '127.0.0.1', ...names })
    await writeFile(this.#hosts, all.map(([name, address]) => `${address} ${name}\n`).join(''))
  }

  /** Each machine gets an address that none had before. */
  async add(hostname: string): Promise<Machine> {
    const number = (this.#machines += 1)
    const [address, port] = [`10.77.0.${number}`, `port${number}`]
    const own = await this.#namespace()
    await ip(this.#switch, [
      `link add ${port} up master switch type veth peer name eth0 netns ${own}`,
    ])
    await ip(own, ['link set lo up', 'link set eth0 up', `address add ${address}/24 dev eth0`])
    return {
      address,
      launch: (launch) => this.#launch(own, hostname, launch),
      unplug: () => ip(this.#switch, [`link delete ${port}`]),
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#children) await child.kill9()
  }

  #launch(namespace: number, hostname: string, { command, env, mounts }: Launch): Child {
    const { root, user } = this.#image
    const [uid, gid] = user.split(':')
    const binds = Object.entries({ ...mounts, '/etc/hosts': this.#hosts })
    const script = `hostname ${hostname}
      mount --bind -o ro '${root}' '${root}'
      mount -t proc proc '${root}/proc'
      mount -t tmpfs tmp '${root}/tmp'
      ${binds.map(([inside, outside]) => `mount --bind '${outside}' '${root}${inside}'`).join('\n')}
      exec chroot '${root}' setpriv --reuid ${uid} --regid ${gid} --clear-groups \\
        --no-new-privs --bounding-set -all --pdeathsig keep "$@"`
    const apart = ['unshare', '--mount', '--uts', '--pid', '--kill-child']
    const child = new Child({
      program: 'nsenter',
      args: [`--net=/proc/${namespace}/ns/net`, ...apart, 'sh', '-ec', script, 'sh', ...command],
      env: { PATH: IMAGE_PATH, TMPDIR: '/tmp', ...env },
    })
    this.#children.push(child)
    return child
  }

  /** Returns the id of a process that keeps a new network namespace alive. */
  async #namespace(): Promise<number> {
    const args = ['--net', 'sh', '-c', 'echo open; exec cat']
    const holder = new Child({ program: 'unshare', args, hasInput: true })
    this.#children.push(holder)
    await holder.line('that the namespace is open', (line) => line)
    return holder.pid
  }
}

/** Sends a signal to the first process of a machine, as an engine does, and waits for its end. */
export function stop(launched: Child, signal: NodeJS.Signals): Promise<ChildEnd> {
  const { pid } = launched
  process.kill(
    Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10),
    signal,
  )
  return launched.waitForEnd()
}

async function ip(namespace: number, commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    await run(['nsenter', `--net=/proc/${namespace}/ns/net`, 'ip', ...command.split(' ')])
  }
}
