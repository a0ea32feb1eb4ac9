/**
 * The command line of raftd, as options of `rollcall server`:
 *
 *     raftd -id node01 -haddr 127.0.0.1:8001 -raddr 127.0.0.1:8101 -join 127.0.0.1:8001 ./n1
 *
 * @module
 */

import { closeSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { invalidArgument } from '@rollcall/protocol'
import { tryOr } from '@rollcall/runtime'
import type { ServerOption } from './server-module.ts'

const DEFAULTS = { haddr: '127.0.0.1:7200', raddr: '127.0.0.1:8200' }
const USAGE =
  'Usage: raftd -id ID -haddr HOST:PORT -raddr HOST:PORT [-join HOST:PORT] DATA_DIR. -haddr is the address for clients, -raddr that for other nodes, and -join the -haddr of a running node. Set other options of a node as variables, such as ROLLCALL_TOKEN.'

export const RAFTD_HELP = `Usage: raftd -id ID -haddr HOST:PORT -raddr HOST:PORT [-join HOST:PORT] DATA_DIR

Runs a Rollcall node with the command line of raftd. The node needs the program etcd.

  -id ID            the name of this node
  -haddr HOST:PORT  the address for clients (default: ${DEFAULTS.haddr})
  -raddr HOST:PORT  the address for other nodes (default: ${DEFAULTS.raddr})
  -join HOST:PORT   the -haddr of a running node; omit it for the first node
  -bind VALUE       has no effect
  -h, -help         print this help

Set other options of a node as variables, such as ROLLCALL_TOKEN. "rollcall help server" lists them.`

/** Each flag has a value, and is written as in Go: `-id x`, `--id x`, `-id=x` or `--id=x`. */
const FLAG = /^--?(?<name>[a-z]+)(?:=(?<value>.*))?$/s
const OPTIONS: Readonly<Record<string, string | undefined>> = {
  id: '--id',
  haddr: '--http',
  raddr: '--raft',
  join: '--join',
}
/** The original raftd uses this flag to number its leases. Rollcall does not need it. */
const IGNORED = 'bind'

/** Whether the arguments contain a flag for help, in one of Go's spellings. */
export function asksForHelp(args: readonly string[]): boolean {
  return args.some((word) => /^--?h(?:elp)?$/.test(word))
}

/** Translates the arguments. Throws `invalid_argument`, also if the folder belongs to the original. */
export function serverArguments(
  args: readonly string[],
  warn: (sentence: string) => void,
): readonly string[] {
  const values = new Map<string, string>()
  const left = [...args]
  let folder = left.shift()
  for (; folder?.startsWith('-') === true; folder = left.shift()) {
    const { name = '', value = left.shift() } = FLAG.exec(folder)?.groups ?? {}
    if (!Object.hasOwn(OPTIONS, name) && name !== IGNORED)
      throw wrong(`There is no flag ${folder}.`)
    if (value === undefined) throw wrong(`${folder} needs a value.`)
    if (name === IGNORED) warn(`-${name} has no effect: Rollcall numbers its leases without it.`)
    else if ((values.get(name) ?? value) !== value)
      warn(`-${name} is given more than once; only the last value is used.`)
    values.set(name, value)
  }
  if (folder === undefined) throw wrong('The data folder is missing.')
  if (left.length > 0) throw wrong(`Unexpected argument "${left[0] ?? ''}" after the data folder.`)
  refuseOriginal(folder)
  const options = [...new Map([...Object.entries(DEFAULTS), ...values])].flatMap(
    ([name, value]) => {
      const option = OPTIONS[name]
      return option === undefined || value === '' ? [] : [option, withHost(value)]
    },
  )
  return ['server', ...options, '--data', folder]
}

/** Replaces each option of a node in a message by the flag of raftd, or else by its variable. */
export function inRaftdTerms(message: string, options: readonly ServerOption[]): string {
  return message.replaceAll(/(?<![\w-])--[a-z][a-z-]*/g, (flag) => {
    if (flag === '--data') return 'DATA_DIR'
    const own = Object.keys(OPTIONS).find((name) => OPTIONS[name] === flag)
    if (own !== undefined) return `-${own}`
    const option = options.find((one) => one.flag === flag)
    if (option === undefined) return flag
    return option.argument === undefined ? `${option.env}=1` : option.env
  })
}

/** Go listens on all interfaces at `:7200`. */
function withHost(value: string): string {
  return /^:\d+$/.test(value) ? `0.0.0.0${value}` : value
}

function wrong(problem: string): Error {
  return invalidArgument(`${problem} ${USAGE}`)
}

/** Throws if the folder contains a database of Bolt, which only the original uses. */
function refuseOriginal(folder: string): void {
  const names = tryOr([], () => readdirSync(folder))
  const file = names.find((name) => name.endsWith('.db') && isBolt(join(folder, name)))
  if (file === undefined) return
  throw invalidArgument(
    `The folder "${folder}" contains data of the original raftd (${file}), which Rollcall cannot read. Choose an empty folder, and copy the keys from the running original over HTTP.`,
  )
}

/**
 * Whether a file is a Bolt database, whose first page has a magic number after a 16-byte header.
 */
function isBolt(path: string): boolean {
  const head = Buffer.alloc(20)
  const file = openSync(path, 'r')
  try {
    return readSync(file, head) === head.length && head.readUInt32LE(16) === 0xed0cdaed
  } finally {
    closeSync(file)
  }
}
