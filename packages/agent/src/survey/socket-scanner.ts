/**
 * Finds the listening TCP sockets of this machine, and the process that owns each socket.
 *
 * Each scan reads the kernel's table of listening sockets. Finding the owner of a socket is
 * expensive: it requires reading a link for every open file of every process. The scanner therefore
 * walks the processes only for new sockets, starting with the likely owners, and confirms a known
 * owner by reading one link. If the owner of a socket is not visible, the scanner retries on the
 * next few scans, and only rarely after that.
 *
 * @module
 */

import { endianness } from 'node:os'
import { compareText } from '@rollcall/runtime'
import { parseListeners, type Listener } from './proc-net.ts'
import {
  ProcessReader,
  readKernelName,
  readOrigin,
  readStartingAs,
  type ProcessFacts,
  type ProcessReaderOptions,
} from './process-facts.ts'

/** A listening socket with its process. */
export interface ListeningSocket extends Listener {
  readonly process: ProcessFacts
}

/** The result of one scan. */
export interface SocketScan {
  /** In order of port, then of address. */
  readonly sockets: readonly ListeningSocket[]
  /** The number of sockets that were omitted because their process is not visible. */
  readonly withoutProcess: number
  /** False when the system has no table of sockets. */
  readonly readable: boolean
}

export interface SocketScannerOptions extends ProcessReaderOptions {
  /** Returns the names of users. Called once per walk. */
  readonly users: () => ReadonlyMap<number, string>
  /** Yields to other work. Awaited regularly during a walk. */
  readonly breathe: () => Promise<void>
}

interface Held {
  readonly inode: string
  readonly fd: string
}

interface Owner {
  readonly fd: string
  readonly kernelName: string
  readonly facts: ProcessFacts
}

// A socket may become visible shortly before its process does. So each of the first scans that see
// a socket without an owner walks the processes.
const EAGER_WALKS = 3
const SCANS_PER_RARE_WALK = 150

/** A socket rarely changes its owner, so each scan confirms only this many owners, in rotation. */
const CONFIRMS_PER_SCAN = 20

// The number of links to read before yielding: a few milliseconds of work, including folder
// listings.
const LINKS_PER_BREATH = 256

/**
 * With socket activation, both systemd and the service hold the socket. Prefer the service as
 * owner.
 */
const SOCKET_ACTIVATOR = 'systemd'

/** Remembers the owners of sockets between scans. Scans must not overlap. */
export class SocketScanner {
  readonly #options: SocketScannerOptions
  readonly #processes: ProcessReader
  readonly #owners = new Map<string, Owner>()
  readonly #missed = new Map<string, number>()
  /** The pids that existed at the last walk. */
  #seen: ReadonlySet<number> = new Set()
  #linksRead = 0

  constructor(options: SocketScannerOptions) {
    this.#options = options
    this.#processes = new ProcessReader(options)
  }

  /** Scans the listening sockets. Skips anything that cannot be read. */
  async scan(): Promise<SocketScan> {
    const { proc } = this.#options
    // Skip the IPv6 table if no IPv6 socket is in use. The kernel needs milliseconds even for an
    // empty table, because it visits every hash bucket.
    const hasIpv6 = proc.text('net/sockstat6')?.startsWith('TCP6: inuse 0\n') !== true
    const paths = hasIpv6 ? ['net/tcp', 'net/tcp6'] : ['net/tcp']
    const tables = paths.map((path) => proc.listenerTable(path))
    const listeners = tables.flatMap((table) => parseListeners(table ?? '', endianness()))
    this.#forget(new Set(listeners.map(({ inode }) => inode)))
    this.#confirm()
    await this.#find(listeners.map(({ inode }) => inode).filter((inode) => this.#isDue(inode)))
    const sockets = listeners.flatMap((listener): ListeningSocket[] => {
      const owner = this.#owners.get(listener.inode)
      return owner ? [{ ...listener, process: owner.facts }] : []
    })
    return {
      sockets: sockets.sort(byPortAndAddress),
      withoutProcess: listeners.length - sockets.length,
      readable: tables.some((table) => table !== undefined),
    }
  }

  #forget(present: ReadonlySet<string>): void {
    for (const inode of this.#owners.keys()) if (!present.has(inode)) this.#owners.delete(inode)
    for (const inode of this.#missed.keys()) if (!present.has(inode)) this.#missed.delete(inode)
  }

  // Confirms the next known owners. An owner is unchanged if its link and its kernel name are the
  // same. Process titles are ignored: some change with every request, and each change would cause a
  // new registration.
  #confirm(): void {
    const { proc } = this.#options
    const namesNow = new Map<number, string | undefined>()
    for (const [inode, owner] of [...this.#owners].slice(0, CONFIRMS_PER_SCAN)) {
      const { fd, kernelName, facts } = owner
      const { pid } = facts
      if (!namesNow.has(pid)) namesNow.set(pid, readKernelName(proc, pid))
      const isSame =
        namesNow.get(pid) === kernelName && proc.link(`${pid}/fd/${fd}`) === socketLink(inode)
      const hasStarted = facts.startingAs !== undefined && readStartingAs(proc, pid) === undefined
      this.#owners.delete(inode)
      if (isSame && !hasStarted) this.#owners.set(inode, owner)
    }
  }

  #isDue(inode: string): boolean {
    if (this.#owners.has(inode)) return false
    const scans = this.#missed.get(inode) ?? 0
    this.#missed.set(inode, scans + 1)
    return scans < EAGER_WALKS || scans % SCANS_PER_RARE_WALK === 0
  }

  /** Walks the processes to find the owners of these sockets. Stops once all owners are found. */
  async #find(inodes: readonly string[]): Promise<void> {
    if (inodes.length === 0) return
    const { proc } = this.#options
    const sought = new Map(inodes.map((inode) => [socketLink(inode), inode]))
    const users = this.#options.users()
    const ahead = this.#walkOrder()
    for (const pid of ahead) {
      ahead.delete(pid)
      const held = await this.#ownedBy(pid, sought, ahead)
      if (held.length === 0) continue
      const kernelName = readKernelName(proc, pid)
      const facts = this.#processes.read(pid, users)
      if (kernelName === undefined || facts === undefined) continue
      for (const { inode, fd } of held) {
        this.#owners.set(inode, { fd, kernelName, facts })
        this.#missed.delete(inode)
        if (kernelName !== SOCKET_ACTIVATOR) sought.delete(socketLink(inode))
      }
      if (sought.size === 0) return
    }
  }

  /**
   * Returns the pids with the likely owners first. A new socket usually belongs to a new process,
   * or else to a process that is already listening.
   */
  #walkOrder(): Set<number> {
    const names = this.#options.proc.names('') ?? []
    const pids = names.filter((name) => /^\d+$/.test(name)).map(Number)
    pids.sort((left, right) => left - right)
    const started = pids.filter((pid) => !this.#seen.has(pid))
    const listening = [...this.#owners.values()].map(({ facts }) => facts.pid)
    this.#seen = new Set(pids)
    this.#processes.keep(this.#seen)
    return new Set([...started, ...listening, ...pids])
  }

  /**
   * Returns the sought sockets that a process owns. A socket that it has inherited is attributed to
   * its parent instead, if the walk has yet to reach the parent.
   */
  async #ownedBy(
    pid: number,
    sought: ReadonlyMap<string, string>,
    ahead: ReadonlySet<number>,
  ): Promise<Held[]> {
    const { proc } = this.#options
    const held = await this.#heldBy(pid, sought)
    if (held.length === 0) return held
    const { parent } = readOrigin(proc, pid)
    if (!ahead.has(parent) || readKernelName(proc, parent) === SOCKET_ACTIVATOR) return held
    const inherited = new Set((await this.#heldBy(parent, sought)).map(({ inode }) => inode))
    return held.filter(({ inode }) => !inherited.has(inode))
  }

  async #heldBy(pid: number, sought: ReadonlyMap<string, string>): Promise<Held[]> {
    const { proc, breathe } = this.#options
    const fds = proc.names(`${pid}/fd`) ?? []
    const held: Held[] = []
    for (const fd of fds) {
      this.#linksRead += 1
      if (this.#linksRead % LINKS_PER_BREATH === 0) await breathe()
      const inode = sought.get(proc.link(`${pid}/fd/${fd}`) ?? '')
      if (inode !== undefined) held.push({ inode, fd })
    }
    return held
  }
}

function socketLink(inode: string): string {
  return `socket:[${inode}]`
}

function byPortAndAddress(left: Listener, right: Listener): number {
  return left.port - right.port || compareText(left.address, right.address)
}
