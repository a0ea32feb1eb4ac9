/**
 * `npm run dev`: a node with sample data that restarts after each edit, and its dashboard with hot
 * reload. `CONTRIBUTING.md` has the options.
 *
 * @module
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { RollcallClient } from '@rollcall/client'
import { PORT_MAX } from '@rollcall/protocol/limits'
import { deferred, tryOr, untilAborted } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { Child, stopRequests } from '../../../scripts/processes/child.mjs'
import { ROOT } from '../../../scripts/processes/run-step.mjs'
import { fillSample } from '../demo/sample.ts'
import { serveDashboard } from './dashboard-server.ts'
import { openNodeProgram } from './node-program.ts'

interface Arguments {
  readonly values: { readonly port: string; readonly inspect?: string }
  readonly positionals: readonly string[]
}

const SOURCE_OF_NODE = /^packages\/(?!dashboard\/)[^/]+\/src\/.*(?<!\.test)\.ts$/
/** A node that stands at a breakpoint does not react to SIGTERM. */
const STOP = { graceMs: 2_000, to: 'leader' } as const

const USAGE = `Usage: npm run dev -- [--port PORT] [--inspect PORT] [-- OPTIONS]
OPTIONS are those of "rollcall server", except --http and --data.`

const { values: options, positionals: serverOptions } = readArguments() ?? exitWithUsage()
const signal = stopRequests()
const stopped = untilAborted(signal)
const folder = mkdtempSync(join(ROOT, '.cache/dev-'))
let node: Child | undefined
let hasSample = false
let edited = deferred()

// Vite exits by itself at SIGTERM.
process.on('exit', () => {
  node?.killGroup()
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
})
const http = `127.0.0.1:${await freePort()}`
const program = await openNodeProgram(folder)
const dashboard = await serveDashboard(`http://${http}`, Number(options.port))
dashboard.watcher.add(join(ROOT, 'packages')).on('all', (_event, path) => {
  if (SOURCE_OF_NODE.test(relative(ROOT, path))) edited.resolve()
})
while (!signal.aborted) {
  edited = deferred()
  const [build] = await Promise.allSettled([program.update(), node?.stop(STOP)])
  node = build.status === 'fulfilled' ? startNode() : undefined
  await Promise.race([edited.promise, stopped])
}
await node?.stop(STOP)
// Closing Vite may never finish while it prepares the libraries.
process.exit()

/** Returns undefined if the arguments are invalid. */
function readArguments(): Arguments | undefined {
  const options = {
    port: { type: 'string', default: '5173' },
    inspect: { type: 'string' },
  } as const
  const parsed = tryOr(undefined, () => parseArgs({ allowPositionals: true, options }))
  const isValid =
    parsed?.positionals.some((word) => /^--(http|data)(=|$)/.test(word)) === false &&
    Object.values(parsed.values).every((port) => /^\d+$/.test(port) && Number(port) <= PORT_MAX)
  return isValid ? parsed : undefined
}

function exitWithUsage(): never {
  process.stderr.write(`${USAGE}\n`)
  process.exit(2)
}

function startNode(): Child {
  const inspect = options.inspect === undefined ? [] : [`--inspect=127.0.0.1:${options.inspect}`]
  const place = ['--http', http, '--data', join(folder, 'data')]
  const child = new Child({
    args: [...inspect, ...program.args, 'server', ...place, ...serverOptions],
    env: {
      ...process.env,
      ROLLCALL_PARENT_PIPE: '1',
      NODE_COMPILE_CACHE: join(folder, 'compiled'),
    },
    stdin: 'pipe',
    stdout: 'pipe',
  })
  if (child.stdout) {
    createInterface({ input: child.stdout }).on('line', (line) => {
      print(line)
      if (line.startsWith('listening on ')) void welcome()
    })
  }
  return child
}

async function welcome(): Promise<void> {
  if (hasSample) return
  hasSample = true
  await using client = new RollcallClient({ servers: [`http://${http}`] })
  await fillSample(client).catch((error: unknown) => {
    if (!signal.aborted) print(`The sample data is incomplete: ${String(error)}`)
  })
  if (signal.aborted) return
  print(`dashboard: ${dashboard.resolvedUrls?.local[0]}`)
  print('An edit restarts the node or updates the page. Ctrl-C stops both, and deletes the data.')
}

function print(line: string): void {
  process.stdout.write(`${line}\n`)
}
