/**
 * `npm start` on a new machine registers the local services and leaves no processes behind.
 *
 * @module
 */

import { hostname } from 'node:os'
import { API_BASE, type Instance, type ServiceList } from '@rollcall/protocol'
import { Child, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { complaintsIn } from '../support/complaints.ts'
import { call, callJson, instanceUrl } from '../support/http.ts'
import { Lodastack } from '../support/lodastack.ts'
import { descendantsOf, runs, sendSignal } from '../support/processes.ts'

/** The service name of a new listener, which is its name in `ps`. */
const SERVICE = 'node'

test('npm start registers this machine and its listening services, and stops all processes at the end', async () => {
  await using folder = await temporaryFolder()
  await using early = await listener()
  await using job = await startMainJob(folder.path)
  const { url } = job
  await job.main.line('the end of the table', lineOf(/^ {2}http:\S+\/metrics$/))
  const output = job.main.stdout.join('\n')
  expect(output).toContain(`listening on ${url}`)
  expect(output).toContain(`  ${url}/registry/v1/services`)
  expect(output).toMatch(/^SERVICE +INSTANCE +BIND +PID +USER +COMMAND$/m)
  const row = new RegExp(`^${SERVICE} +\\S+ +127\\.0\\.0\\.1 +${early.pid} `, 'm')
  // The table has a limited number of rows, with high ports last.
  expect(output).toMatch(output.includes(' more\n') ? /^… and \d+ more$/m : row)

  const { services } = await callJson<ServiceList>(`${url}${API_BASE}/services?limit=1000`)
  const names = services.map(({ service }) => service)
  expect(names).toEqual(expect.arrayContaining(['infra.discovery', 'infra.machine', SERVICE]))
  const machine = await callJson<Instance>(instanceUrl(url, 'infra.machine', hostname()))
  expect(machine).toMatchObject({ status: 'up', tags: ['agent'] })
  const inPool = async () =>
    (await new Lodastack(url).machines('pool.root')).find((row) => row['hostname'] === machine.id)
  const pooled = await until('this machine is in the pool', inPool)
  expect(pooled).toMatchObject({ status: 'online', ip: expect.stringMatching(/./) })
  expect(await callJson<Instance>(instanceUrl(url, SERVICE, early.id))).toMatchObject({
    addresses: [`tcp://127.0.0.1:${early.port}`],
    metadata: { pid: String(early.pid), bind: '127.0.0.1' },
  })

  await using late = await listener()
  const statusOfLate = async () => (await call(instanceUrl(url, SERVICE, late.id))).status
  const hasCome = async () => (await statusOfLate()) === 200 || undefined
  await until('the new socket is registered', hasCome)
  await job.main.line('that it came', lineOf(new RegExp(`^\\+ ${SERVICE} ${late.id} `)))
  await late.close()
  const hasGone = async () => (await statusOfLate()) === 404 || undefined
  await until('the closed socket is gone', hasGone)
  await job.main.line('that it went', lineOf(new RegExp(`^- ${SERVICE} ${late.id} `)))

  expect(await job.main.stop('SIGTERM')).toMatchObject({ code: 0, signal: null })
  expect(job.started.filter((pid) => runs(pid))).toEqual([])
  expect(complaintsIn(job.main.stderr)).toEqual([])
})

test('the registry ends when npm start is killed', async () => {
  await using folder = await temporaryFolder()
  await using job = await startMainJob(folder.path)
  await job.main.kill9()
  const allEnded = () => !job.started.some((pid) => runs(pid)) || undefined
  await until('the registry has ended', allEnded)
  await expect(call(`${job.url}/healthz`)).rejects.toThrow(/ECONNREFUSED|other side closed/)
})

interface MainJob extends AsyncDisposable {
  readonly main: Child
  readonly url: string
  /** The process ids that `npm start` has started. */
  readonly started: readonly number[]
}

/** Runs `npm start` and waits until the agent has registered this machine. Disposing kills all its processes. */
async function startMainJob(data: string): Promise<MainJob> {
  const args = ['scripts/start.mjs', '--http', '127.0.0.1:0', '--data', data]
  const main = new Child({ args })
  let started: readonly number[] = []
  const dispose = async () => {
    if (!main.hasEnded) started = descendantsOf(main.pid)
    await main.kill9()
    for (const pid of started.filter(runs)) sendSignal(pid, 'SIGKILL')
  }
  try {
    const ready = (line: string) => /^server: ready at (\S+) /.exec(line)?.[1]
    const url = await main.line('that the server is ready', ready)
    await main.line('where to look', lineOf(/^Look at:$/))
    started = descendantsOf(main.pid)
    expect(started).toHaveLength(1)
    return { main, url, started, [Symbol.asyncDispose]: dispose }
  } catch (error) {
    await dispose()
    throw error
  }
}

interface Listener extends AsyncDisposable {
  readonly pid: number
  readonly port: number
  /** Its service name. */
  readonly id: string
  close(): Promise<void>
}

/** Opens a TCP socket in a process of its own. */
async function listener(): Promise<Listener> {
  const program =
    'const s = require("net").createServer().listen(0, "127.0.0.1", () => console.log(s.address().port))'
  const child = new Child({ args: ['-e', program] })
  const port = await child.line('its port', (line) => Number(line))
  return {
    pid: child.pid,
    port,
    id: `${hostname()}:${port}`,
    close: () => child.kill9(),
    [Symbol.asyncDispose]: () => child.kill9(),
  }
}

function lineOf(pattern: RegExp): (line: string) => true | undefined {
  return (line) => pattern.test(line) || undefined
}
