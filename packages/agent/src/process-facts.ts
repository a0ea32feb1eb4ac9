/**
 * Reads the facts of a process from its folder in `/proc`.
 *
 * @module
 */

import { basename } from 'node:path'
import { commandText } from './command-line.ts'
import { oneLine } from './plain-text.ts'
import { parseCgroup } from './proc-cgroup.ts'
import type { ProcReader } from './proc-reader.ts'
import { processName } from './service-name.ts'
import { userName } from './users.ts'

/** The facts of a process, without those that cannot be read. */
export interface ProcessFacts {
  readonly pid: number
  /** The complete name, even if the kernel has shortened it. */
  readonly name: string
  /** The application that an interpreter runs, such as `orders`; for other programs, `name`. */
  readonly application: string
  /** The file name of its program, such as `python3.11`. */
  readonly executable?: string
  /** All arguments, joined by spaces, with their secrets. Only for matching: never publish it. */
  readonly commandLine?: string
  /**
   * The file name of its program, or its command line with masked secrets, if arguments are
   * published.
   */
  readonly command?: string
  /** The effective user, by name if `/etc/passwd` contains it. */
  readonly user?: string
  /** Its systemd service, with the suffix: `orders.service`. */
  readonly unit?: string
  readonly container?: Container
}

/** The container of a process. */
export interface Container {
  /** 64 hexadecimal digits. */
  readonly id: string
  readonly name?: string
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

/** Reads the name that the kernel has for a process; undefined when it has ended. */
export function readKernelName(proc: ProcReader, pid: number): string | undefined {
  const text = proc.text(`${pid}/comm`)
  return text?.endsWith('\n') ? text.slice(0, -1) : text
}

/**
 * Reads the file name of the program of a process, without its folders, which may contain the names
 * of users and customers.
 */
export function readProgram(proc: ProcReader, pid: number): string | undefined {
  const path = proc.link(`${pid}/exe`)
  // The kernel appends this after the file was replaced, for example by an update.
  return path === undefined ? undefined : basename(path.replace(/ \(deleted\)$/, ''))
}

export interface ReadProcessOptions {
  readonly users: ReadonlyMap<number, string>
  /** True to read the complete command line instead of the program only. */
  readonly withArguments: boolean
}

/** Returns undefined when the name of the process cannot be read. */
export function readProcess(
  proc: ProcReader,
  pid: number,
  { users, withArguments }: ReadProcessOptions,
): ProcessFacts | undefined {
  const kernelName = readKernelName(proc, pid)
  if (kernelName === undefined) return undefined
  const args = parseCmdline(proc.text(`${pid}/cmdline`) ?? '')
  const program = readProgram(proc, pid)
  const uid = parseEffectiveUid(proc.text(`${pid}/status`) ?? '')
  const command = withArguments ? args : program === undefined ? [] : [program]
  const { unit, containerId } = parseCgroup(proc.text(`${pid}/cgroup`) ?? '')
  const name = processName(kernelName, { title: args[0], program })
  return {
    pid,
    name,
    application: name,
    ...(program !== undefined && { executable: program }),
    ...(args.length > 0 && { commandLine: args.join(' ') }),
    ...(unit !== undefined && { unit }),
    ...(containerId !== undefined && { container: { id: containerId } }),
    ...(command.length > 0 && { command: commandText(command) }),
    ...(uid !== undefined && { user: oneLine(userName(uid, users)) }),
  }
}
