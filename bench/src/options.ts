/**
 * The command line of the bench.
 *
 * @module
 */

import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { isSelected, type Bench } from './suite/scenario.ts'
import { COMMAND } from '../../scripts/programs/paths.ts'

export interface Options extends Omit<Bench, 'tools' | 'note'> {
  readonly suite: string
  /** Compile first, so that the measured build matches the checkout. */
  readonly build: boolean
  /** The file that receives the report. */
  readonly json: string | undefined
}

export const USAGE = `Usage: npm run bench -- SUITE [OPTION…]

  SUITE            clients, stalls, stalls-million, instances, catalog, checks, sentinel, sentinel-soak,
                   groups, resources, import, dashboard, dns, eureka, consul, nacos, storm: one node;
                   cluster: three; zones: 2 to 10 zones; agent: its CPU time; kubernetes: the mirror;
                   footprint: resident memory, beside the last release;
                   guard: fails if a row is more than a tenth worse than in the last release
  --only NAME,…    run these scenarios only; "read" also selects "read-sdk"
  --rounds N       how often the sides of a comparison take turns (3)
  --seconds N      the length of a turn in the suites clients, dns, eureka, consul and nacos (1)
  --command PATH   in clients, stalls, storm, guard and beside peers, measure another rollcall.js
  --baseline PATH  in the suite clients, compare the barest request with that rollcall.js;
                   in storm, guard, footprint and replacement, measure it in place of the last release;
                   in stalls and stalls-million, measure it too, in alternating rounds
  --alone          in storm and cluster --only replacement, measure no other server
  --profile DIR    in storm and cluster --only replacement, write CPU profiles of the nodes there
  --json FILE      also write the machine and the rows to this file
  --quick          short and small, to see that it works
  --no-build       measure what was compiled last
`

/** Parses the arguments. Throws an error with a message for users. */
export function parseOptions(
  args: readonly string[],
  suites: Readonly<Record<string, readonly string[]>>,
): Options {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      only: { type: 'string', multiple: true, default: [] },
      quick: { type: 'boolean', default: false },
      rounds: { type: 'string' },
      seconds: { type: 'string', default: '1' },
      command: { type: 'string' },
      baseline: { type: 'string' },
      alone: { type: 'boolean', default: false },
      profile: { type: 'string' },
      json: { type: 'string' },
      'no-build': { type: 'boolean', default: false },
    },
  })
  const [suite = '', ...more] = positionals
  const names = suites[suite]
  if (!names || more.length > 0) {
    throw new Error(`Name one suite: ${Object.keys(suites).join(', ')}.`)
  }
  const only = values.only.flatMap((list) => list.split(',')).filter((name) => name !== '')
  const unknown = only.filter((part) => !names.some((name) => isSelected([part], name)))
  if (unknown.length > 0) {
    throw new Error(`${suite} has no scenario ${unknown.join(', ')}; it has ${names.join(', ')}.`)
  }
  const { quick, command, baseline, alone, profile } = values
  return {
    suite,
    only,
    quick,
    rounds: countOf('rounds', values.rounds ?? (quick ? '1' : '3')),
    seconds: countOf('seconds', values.seconds),
    command: resolve(command ?? COMMAND),
    baseline: baseline === undefined ? undefined : resolve(baseline),
    alone,
    profile: profile === undefined ? undefined : resolve(profile),
    json: values.json,
    build: !values['no-build'] && command === undefined,
  }
}

function countOf(option: string, text: string): number {
  if (!/^[1-9]\d?$/.test(text)) throw new Error(`--${option} must be a number from 1 to 99.`)
  return Number(text)
}
