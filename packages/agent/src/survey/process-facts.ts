/**
 * Reads the facts of a process from its folder in `/proc`.
 *
 * @module
 */

import { basename } from 'node:path'
import { STARTING_TITLE } from '@rollcall/protocol'
import {
  applicationName,
  nameOfContainer,
  type ProgramNameSources,
} from '../applications/application-name.ts'
import { optionValue } from '../applications/operands.ts'
import { ProcessFiles } from '../applications/process-files.ts'
import { oneLine } from '../plain-text.ts'
import { processName } from '../service-name.ts'
import { commandText } from './command-line.ts'
import { containerAt, containerOf, parseCgroup, type Container } from './containers.ts'
import type { ProcReader } from './proc-reader.ts'

/** The facts of a process. Facts that cannot be read are omitted. */
export interface ProcessFacts {
  readonly pid: number
  /** The uptime of the machine at which the process started. */
  readonly startUptimeMs?: number
  /** The complete name, even if the kernel has shortened it. */
  readonly name: string
  /** The application that an interpreter runs, such as `orders`; for other programs, `name`. */
  readonly application: string
  /** The file name of the executable, such as `python3.11`. */
  readonly executable?: string
  /** All arguments joined by spaces, with secrets unmasked. Only for matching: never publish it. */
  readonly commandLine?: string
  /**
   * The command to publish: the executable's file name or, if arguments are published, the command
   * line with secrets masked.
   */
  readonly command?: string
  /** The effective user, by name if `/etc/passwd` contains it. */
  readonly user?: string
  /** The systemd service of the process, with its suffix: `orders.service`. */
  readonly unit?: string
  readonly container?: Container
  /** The service in which a `rollcall register` among its ancestors has yet to register it. */
  readonly startingAs?: string
}

/** Splits the text of `/proc/<pid>/cmdline`, in which a zero byte ends each argument. */
export function parseCmdline(text: string): string[] {
  const args = text.split('\0')
  // A process that overwrites its arguments with a title leaves zero bytes at the end.
  while (args.at(-1) === '') args.pop()
  return args
}

/** Reads the effective uid from the text of `/proc/<pid>/status`. */
export function parseEffectiveUid(text: string): number | undefined {
  const uid = /^Uid:\t\d+\t(\d+)/m.exec(text)?.[1]
  return uid === undefined ? undefined : Number(uid)
}

/** Reads the kernel's name for a process. Returns undefined if the process has exited. */
export function readKernelName(proc: ProcReader, pid: number): string | undefined {
  const text = proc.text(`${pid}/comm`)
  return text?.endsWith('\n') ? text.slice(0, -1) : text
}

/**
 * Reads the file name of a process's executable. Omits the folders, which may contain the names of
 * users and customers.
 */
function readProgram(proc: ProcReader, pid: number): string | undefined {
  const path = proc.link(`${pid}/exe`)
  // The kernel appends " (deleted)" after the file was replaced, for example by an update.
  return path === undefined ? undefined : basename(path.replace(/ \(deleted\)$/, ''))
}

export interface ProcessReaderOptions {
  readonly proc: ProcReader
  /** Reads below `/var`, where container runtimes keep their state. */
  readonly state: ProcReader
  /** True to publish the complete command line instead of the program only. */
  readonly withArguments: boolean
}

/**
 * Facts that are determined once for each process, so that they stay the same if its files are
 * removed.
 */
interface Identity {
  /**
   * Distinguishes the process from a later process with the same pid, and from another program that
   * it executes in its place.
   */
  readonly key: string
  /** In clock ticks since the boot; 0 if it cannot be read. */
  readonly startTime: number
  readonly application: string | undefined
  readonly container: Container | undefined
}

/** The unit of times in `/proc`, which is the same on all architectures that Node.js supports. */
const CLOCK_TICK_MS = 10

/** The process that listens on the host for a port that a Docker container publishes. */
const DOCKER_PROXY = 'docker-proxy'

/** Reads the facts of processes, and remembers the name of each application. */
export class ProcessReader {
  readonly #options: ProcessReaderOptions
  readonly #identities = new Map<number, Identity>()
  readonly #postponed = new Set<number>()

  constructor(options: ProcessReaderOptions) {
    this.#options = options
  }

  /** Returns undefined if the process has exited, or must be read again at the next scan. */
  read(pid: number, users: ReadonlyMap<number, string>): ProcessFacts | undefined {
    const { proc, withArguments } = this.#options
    const kernelName = readKernelName(proc, pid)
    if (kernelName === undefined) return undefined
    const args = parseCmdline(proc.text(`${pid}/cmdline`) ?? '')
    const executable = readProgram(proc, pid)
    const uid = parseEffectiveUid(proc.text(`${pid}/status`) ?? '')
    const command = withArguments ? args : executable === undefined ? [] : [executable]
    const { unit, containerId } = parseCgroup(proc.text(`${pid}/cgroup`) ?? '')
    const name = processName(kernelName, { title: args[0], program: executable })
    const identity = this.#identify(pid, { name, executable, args, unit }, containerId)
    if (identity === undefined) return undefined
    const { application = name, container, startTime } = identity
    const startingAs = readStartingAs(proc, pid)
    return {
      pid,
      name,
      application,
      ...(startTime > 0 && { startUptimeMs: startTime * CLOCK_TICK_MS }),
      ...(executable !== undefined && { executable }),
      ...(args.length > 0 && { commandLine: args.join(' ') }),
      ...(command.length > 0 && { command: commandText(command) }),
      ...(uid !== undefined && { user: oneLine(userName(uid, users)) }),
      ...(unit !== undefined && { unit }),
      ...(container !== undefined && { container }),
      ...(startingAs !== undefined && { startingAs }),
    }
  }

  /** Forgets all processes except these. */
  keep(pids: ReadonlySet<number>): void {
    for (const pid of this.#identities.keys()) if (!pids.has(pid)) this.#identities.delete(pid)
    for (const pid of this.#postponed) if (!pids.has(pid)) this.#postponed.delete(pid)
  }

  #identify(
    pid: number,
    started: Omit<ProgramNameSources, 'files' | 'containerName'>,
    containerId: string | undefined,
  ): Identity | undefined {
    const { proc, state } = this.#options
    const { startTime } = readOrigin(proc, pid)
    const key = `${startTime} ${started.executable}`
    const known = this.#identities.get(pid)
    if (known?.key === key) return known
    let identity: Identity
    if (started.name === DOCKER_PROXY) {
      const address = optionValue(started.args, '-container-ip')
      const container = address === undefined ? undefined : containerAt(state, address)
      // Docker starts the proxy before it records that the container runs.
      if (container === undefined && !this.#postponed.delete(pid)) {
        this.#postponed.add(pid)
        return undefined
      }
      identity = { key, startTime, container, application: nameOfContainer(container?.name) }
    } else {
      const container = containerId === undefined ? undefined : containerOf(state, containerId)
      const files = new ProcessFiles(proc, pid)
      const application = applicationName({ ...started, files, containerName: container?.name })
      identity = { key, startTime, container, application }
    }
    this.#identities.set(pid, identity)
    return identity
  }
}

/** Leaves room for scripts and package managers between `rollcall register` and the program. */
const ANCESTORS_MAX = 16

/** Reads the fact `startingAs` of a process. */
export function readStartingAs(proc: ProcReader, pid: number): string | undefined {
  let { parent } = readOrigin(proc, pid)
  for (let depth = 0; depth < ANCESTORS_MAX && parent > 0; depth += 1) {
    const [title = ''] = parseCmdline(proc.text(`${parent}/cmdline`) ?? '')
    if (title.startsWith(STARTING_TITLE)) return title.slice(STARTING_TITLE.length)
    parent = readOrigin(proc, parent).parent
  }
  return undefined
}

/** Reads the parent and the start time of a process from `/proc/<pid>/stat`. */
export function readOrigin(proc: ProcReader, pid: number): { parent: number; startTime: number } {
  const text = proc.text(`${pid}/stat`) ?? ''
  // The name before these fields, in parentheses, may contain any character.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return { parent: Number(fields[1] ?? 0), startTime: Number(fields[19] ?? 0) }
}

/**
 * Maps uids to names, with the first name of a uid, like the C library. Accounts of a directory
 * service are not in `/etc/passwd`, and are shown by their uid.
 */
export function parsePasswd(text: string): ReadonlyMap<number, string> {
  const names = new Map<number, string>()
  for (const line of text.split('\n')) {
    const [name, , uid] = line.split(':')
    if (name === undefined || uid === undefined || name === '' || !/^\d+$/.test(uid)) continue
    if (!names.has(Number(uid))) names.set(Number(uid), name)
  }
  return names
}

/** Returns the name of a user, or the uid if the name is unknown. */
export function userName(uid: number, names: ReadonlyMap<number, string>): string {
  return names.get(uid) ?? String(uid)
}
