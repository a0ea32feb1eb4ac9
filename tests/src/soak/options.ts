/**
 * The command line of the soak.
 *
 * @module
 */

import { parseArgs } from 'node:util'

const SUITES = ['instances', 'pressure', 'catalog', 'etcd'] as const
export type Suite = (typeof SUITES)[number]

export interface Options {
  readonly suite: Suite
  readonly minutes: number
  readonly instances: number
  /** For `pressure`: the number of concurrent long polls. */
  readonly polls: number
  /** For `catalog`: the number of kills. */
  readonly rounds: number
  /** For `catalog`: determines the times of the kills. By default random, and printed. */
  readonly seed?: number
}

export const USAGE = `Usage: npm run soak -- [SUITE] [--minutes N] [--instances N] [--polls N] [--rounds N] [--seed N]

  instances   the default: one node with a heap of 256 MiB and all kinds of requests. It fails on a
              refusal or a leak, and writes docs/internals/soak-instances.csv and .svg
  pressure    one node with very many concurrent long polls
  catalog     one node under load that is killed at random times, and then runs without a kill
  etcd        the contract of engines on two versions of etcd, with one and three members

  --minutes   length of all suites except pressure, by default 30; shorter runs write to .cache
  --instances number of instances for instances, by default 10,000
  --polls     number of long polls for pressure, by default 50,000
  --rounds    number of kills for catalog, by default 200
  --seed      determines the times of the kills for catalog; by default random, and printed
`

/** With fewer instances, the changing fifth would be too small. */
const INSTANCES_MIN = 1_000

/** Parses the arguments. Throws an error with a message for users. */
export function parseOptions(args: readonly string[]): Options {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      minutes: { type: 'string', default: '30' },
      instances: { type: 'string', default: '10000' },
      polls: { type: 'string', default: '50000' },
      rounds: { type: 'string', default: '200' },
      seed: { type: 'string' },
    },
  })
  const [name = 'instances', ...more] = positionals
  const suite = SUITES.find((known) => known === name)
  if (!suite || more.length > 0) throw new Error(`Name one suite: ${SUITES.join(', ')}.`)
  return {
    suite,
    minutes: positive('--minutes', values.minutes, 1),
    instances: positive('--instances', values.instances, INSTANCES_MIN),
    polls: positive('--polls', values.polls, 1),
    rounds: positive('--rounds', values.rounds, 1),
    ...(values.seed !== undefined && { seed: positive('--seed', values.seed, 0) }),
  }
}

function positive(name: string, text: string, least: number): number {
  const value = Number(text)
  if (Number.isFinite(value) && value >= least) return value
  throw new Error(`${name} must be a number of at least ${least}, not "${text}".`)
}
