/**
 * Machines that run the image in a network of their own, as a container engine would: each with its
 * own address, name and process ids, a read-only root, and no privileges. All mounts and interfaces
 * end with their processes.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { Child, type ChildEnd } from '@rollcall/runtime/testing'
import { innerPid, Switch } from '../switch.ts'
import { IMAGE_PATH, type Image } from './image.ts'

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
  readonly #switch: Switch

  private constructor(image: Image, hosts: string, plugs: Switch) {
    this.#image = image
    this.#hosts = hosts
    this.#switch = plugs
  }

  /**
   * `hosts`: the path of the file that stands in for DNS. The machines of `beside` are reachable, but
   * have their own names. Both networks end together.
   */
  static async open(image: Image, hosts: string, beside?: Network): Promise<Network> {
    const network = new Network(image, hosts, beside ? beside.#switch : await Switch.open())
    await network.publish({})
    return network
  }

  /** Replaces all names, with their addresses. */
  async publish(names: Readonly<Record<string, string>>): Promise<void> {
    const all = Object.entries({ localhost: '127.0.0.1', ...names })
    await writeFile(this.#hosts, all.map(([name, address]) => `${address} ${name}\n`).join(''))
  }

  /** Each machine gets an address that none had before. */
  async add(hostname: string): Promise<Machine> {
    const { address, net, unplug } = await this.#switch.add()
    return { address, launch: (launch) => this.#launch(net, hostname, launch), unplug }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#children) await child.kill9()
    await this.#switch[Symbol.asyncDispose]()
  }

  #launch(net: string, hostname: string, { command, env, mounts }: Launch): Child {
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
      args: [net, ...apart, 'sh', '-ec', script, 'sh', ...command],
      // The image has its own copy of the etcd under test.
      env: { PATH: IMAGE_PATH, TMPDIR: '/tmp', ROLLCALL_ETCD_BIN: undefined, ...env },
    })
    this.#children.push(child)
    return child
  }
}

/** Sends a signal to the first process of a machine, as an engine does, and waits for its end. */
export function stop(launched: Child, signal: NodeJS.Signals): Promise<ChildEnd> {
  process.kill(innerPid(launched), signal)
  return launched.waitForEnd()
}
