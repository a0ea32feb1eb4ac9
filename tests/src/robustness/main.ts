/**
 * `npm run robustness`: runs a cluster under faults and load, and checks the results that its
 * clients saw.
 *
 *     npm run robustness -- --minutes 10            random seed, printed at the start
 *     npm run robustness -- --minutes 10 --seed 7   the same faults and requests again
 *     npm run robustness -- --own-members           nodes that run the members of etcd
 *     npm run robustness -- --proxy nginx           nodes that reach an external etcd through a proxy
 *     npm run robustness -- --operator              the steps of an operator in place of faults
 *
 * @module
 */

import { parseArgs } from 'node:util'
import { systemRandom } from '@rollcall/runtime'
import { BALANCER_NAMES } from './faults/balancers.ts'
import { operate } from './operator/operate.ts'
import { STEP_NAMES } from './operator/plan.ts'
import { describeRun } from './report/lines.ts'
import { run, type RunOptions } from './run.ts'

const USAGE = `Usage: npm run robustness -- [--minutes N] [--seed S] [--own-members | --proxy ${BALANCER_NAMES.join('|')}] [--only FAULT,…]
       npm run robustness -- [--minutes N] [--seed S] --operator [--secret yes|no] [--only STEP,…] [--bound SECONDS]

Steps: ${STEP_NAMES.join(', ')}`

const BOUND_S = 60

// The child processes are killed on `exit`, which a signal alone does not trigger.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => {
    process.exit(1)
  })
}

process.exitCode = await main()

async function main(): Promise<number> {
  const args = process.argv.slice(2)
  const options = optionsOf(args)
  if (!options) {
    say(USAGE)
    return 2
  }
  const { minutes, seed, hasOperator } = options
  say(`seed ${seed}, ${minutes} min`)
  const running = { ...options, lastsMs: minutes * 60_000, note: say }
  const isWell = await (hasOperator ? operate(running) : runFaults(running))
  const quoted = args.map((arg) => (arg.includes(' ') ? `'${arg}'` : arg))
  const again = [...quoted, ...(options.isSeeded ? [] : ['--seed', seed])].join(' ')
  say(isWell ? 'passed' : `FAILED; to repeat it: npm run robustness -- ${again}`)
  return isWell ? 0 : 1
}

async function runFaults(options: RunOptions): Promise<boolean> {
  const report = await run(options)
  for (const line of describeRun(report)) say(line)
  return report.findings.every(({ problems }) => problems.length === 0)
}

function optionsOf(args: readonly string[]) {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        minutes: { type: 'string', default: '3' },
        seed: { type: 'string' },
        'own-members': { type: 'boolean', default: false },
        proxy: { type: 'string' },
        operator: { type: 'boolean', default: false },
        secret: { type: 'string' },
        only: { type: 'string' },
        bound: { type: 'string' },
      },
    })
    const { secret, operator: hasOperator, 'own-members': hasOwnMembers } = values
    const minutes = Number(values.minutes)
    const seed = Number(values.seed ?? Math.floor(systemRandom() * 2 ** 31))
    const only = values.only?.split(',') ?? []
    const boundMs = Number(values.bound ?? BOUND_S) * 1_000
    const fits = hasOperator
      ? !hasOwnMembers &&
        ['yes', 'no', undefined].includes(secret) &&
        only.every((name) => STEP_NAMES.includes(name))
      : (secret ?? values.bound) === undefined
    if (!(fits && minutes > 0 && boundMs > 0 && Number.isSafeInteger(seed))) return undefined
    const balancer = BALANCER_NAMES.find((name) => name === values.proxy)
    if (values.proxy !== undefined && (!balancer || hasOperator || hasOwnMembers)) return undefined
    const hasSecret = secret === undefined ? undefined : secret === 'yes'
    const isSeeded = values.seed !== undefined
    return {
      minutes,
      seed,
      isSeeded,
      hasOwnMembers,
      hasOperator,
      hasSecret,
      balancer,
      only,
      boundMs,
    }
  } catch {
    return undefined
  }
}

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}
