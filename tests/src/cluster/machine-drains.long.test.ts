import { API_BASE, type DrainedMachine, type Instance } from '@rollcall/protocol'
import { seededRandom } from '@rollcall/runtime'
import { testSeed, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, callJson, instanceUrl, registration, REPEATED, serviceUrl } from '../support/http.ts'
import { CLIENTS, send, type ProtocolClient } from '../support/machine-drains/programs.ts'
import { startThree } from '../support/three-members.ts'

const SEED = testSeed()
const STEPS = 300

interface Machine {
  readonly hostname: string
  ip: string
  isHeld: boolean
}

/** Why an instance is out of service. It outlives the registration. */
interface Reasons {
  machine?: Machine | undefined
  operator?: boolean
  maintenance?: boolean
}

interface Program {
  readonly client: ProtocolClient
  readonly reasons: Map<string, Reasons>
  machine: Machine
  port: number
  isRunning: boolean
  isHealthy: boolean
}

const placeOf = ({ machine: { hostname, ip }, port }: Program) => ({ hostname, ip, port })

function reasonsOf(program: Program): Reasons {
  const id = program.client.idAt(placeOf(program))
  if (!program.reasons.has(id)) program.reasons.set(id, {})
  return program.reasons.get(id) ?? expect.unreachable()
}

function isOffered(program: Program): boolean {
  return program.isHealthy && !Object.values(reasonsOf(program)).some(Boolean)
}

async function listed(url: string, { client }: Program): Promise<Instance[]> {
  const { status, text } = await call(serviceUrl(url, client.service), REPEATED)
  return status === 404 ? [] : (JSON.parse(text) as { instances: Instance[] }).instances
}

/** Two machines with four programs, and the model of what the nodes should offer. */
function createFleet(urls: () => readonly string[], random: () => number) {
  const pick = <T>(items: readonly T[]): T =>
    items[Math.floor(random() * items.length)] ?? expect.unreachable()
  const url = () => pick(urls())
  const machines: Machine[] = [1, 2].map((n) => ({ hostname: `pay-${n}`, ip: '', isHeld: false }))
  const programs = CLIENTS.map((client): Program => {
    const state = { port: 80, isRunning: false, isHealthy: true }
    return { client, reasons: new Map(), machine: pick(machines), ...state }
  })
  const runningOn = (machine: Machine) =>
    programs.filter((one) => one.isRunning && one.machine === machine)
  let addresses = 0

  async function everywhere(what: string, holds: (url: string) => Promise<boolean>) {
    for (const one of urls())
      await until(`${one}: ${what}`, async () => (await holds(one)) || undefined)
  }

  async function check(program: Program, { isNew = false } = {}) {
    const { ip, port } = placeOf(program)
    const wanted = program.isRunning ? [`${ip}:${port} ${isOffered(program)}`] : []
    let wasExposed = false
    await everywhere(`${program.client.service} has ${JSON.stringify(wanted)}`, async (at) => {
      const shown = (await listed(at, program)).map(
        ({ addresses: [first = ''], status }) =>
          `${new URL(first).hostname}:${new URL(first).port || 80} ${status === 'up'}`,
      )
      wasExposed ||= isNew && !isOffered(program) && shown.some((one) => one.endsWith('true'))
      return shown.join() === wanted.join()
    })
    expect(wasExposed, 'a new instance was offered before its drain').toBe(false)
  }

  async function stop(program: Program) {
    if (!program.isRunning) return
    await program.client.deregister(url(), placeOf(program))
    program.isRunning = false
    reasonsOf(program).maintenance = false
    await check(program)
  }

  async function start(program: Program, change: Partial<Program> = {}) {
    await stop(program)
    Object.assign(program, change, { isRunning: true })
    const reasons = reasonsOf(program)
    if (program.machine.isHeld) reasons.machine = program.machine
    else if (reasons.machine !== program.machine) reasons.machine = undefined
    await program.client.register(url(), placeOf(program), program.isHealthy)
    await check(program, { isNew: true })
  }

  async function renumber(machine: Machine) {
    const restarting = runningOn(machine)
    for (const program of restarting) await stop(program)
    addresses += 1
    machine.ip = `10.1.${Math.floor(addresses / 200)}.${1 + (addresses % 200)}`
    const { hostname, ip } = machine
    const body = { hostname, addresses: [], tags: ['agent'], ttlMs: 3_600_000 }
    await send(instanceUrl(url(), 'infra.machine', hostname), {
      method: 'PUT',
      body: { ...body, metadata: { addresses: ip } },
    })
    await everywhere(`${hostname} has ${ip}`, async (at) => {
      const view = `${at}${API_BASE}/machine?host=${hostname}`
      return (await callJson<{ addresses: string[] }>(view, REPEATED)).addresses.includes(ip)
    })
    for (const program of restarting) await start(program)
  }

  async function changeMachine(machine: Machine, kind: 'drain' | 'hold' | 'undrain') {
    const path = `machine/${kind === 'undrain' ? kind : 'drain'}?host=${machine.hostname}`
    const hold = kind === 'hold' ? '&holdMs=3600000' : ''
    const answer = await callJson(`${url()}${API_BASE}/${path}${hold}`, { method: 'POST' })
    expect(answer).toMatchObject({ gaps: [], counts: { failed: 0, uncertain: 0 } })
    if (kind === 'undrain') {
      for (const reasons of programs.flatMap((one) => [...one.reasons.values()]))
        if (reasons.machine === machine) reasons.machine = undefined
    } else for (const program of runningOn(machine)) reasonsOf(program).machine = machine
    if (kind !== 'drain') machine.isHeld = kind === 'hold'
    await everywhere(`the hold of ${machine.hostname} is ${machine.isHeld}`, async (at) => {
      const list = `${at}${API_BASE}/machine/drains`
      const { drains } = await callJson<{ drains: DrainedMachine[] }>(list, REPEATED)
      const holds = drains.filter(
        ({ name, holdUntilMs }) => name === machine.hostname && holdUntilMs,
      )
      return holds.length === Number(machine.isHeld)
    })
  }

  async function override(program: Program, statusOverride: 'out_of_service' | null) {
    const at = url()
    const [{ id } = expect.unreachable()] = await listed(at, program)
    const body = { statusOverride }
    await send(instanceUrl(at, program.client.service, id), { method: 'PATCH', body })
    const ended = { machine: undefined, operator: false, maintenance: false }
    Object.assign(reasonsOf(program), statusOverride ? { operator: true } : ended)
  }

  async function switchMaintenance(program: Program) {
    const reasons = reasonsOf(program)
    // Eureka's `UP` would also hide a failing check, which is a decision of its own.
    if (!program.client.maintain || !program.isHealthy) return
    reasons.maintenance = !reasons.maintenance
    await program.client.maintain(url(), placeOf(program), reasons.maintenance)
  }

  async function switchHealth(program: Program) {
    if (!program.client.reportsHealth) return
    program.isHealthy = !program.isHealthy
    await program.client.register(url(), placeOf(program), program.isHealthy)
  }

  const ifRunning = (act: (program: Program) => Promise<void>) => (program: Program) =>
    program.isRunning ? act(program) : start(program)
  const actions = Object.entries<(program: Program, machine: Machine) => Promise<void>>({
    restart: (program) => start(program),
    'restart with another port': (program) => start(program, { port: pick([80, 81]) }),
    move: (program, machine) => start(program, { machine }),
    stop,
    renumber: (_, machine) => renumber(machine),
    maintenance: ifRunning(switchMaintenance),
    'maintenance again': ifRunning(switchMaintenance),
    health: ifRunning(switchHealth),
    drain: ifRunning((program) => override(program, 'out_of_service')),
    undrain: ifRunning((program) => override(program, null)),
    'drain the machine': (_, machine) => changeMachine(machine, 'drain'),
    'hold the machine': (_, machine) => changeMachine(machine, 'hold'),
    'undrain the machine': (_, machine) => changeMachine(machine, 'undrain'),
    'undrain the machine again': (_, machine) => changeMachine(machine, 'undrain'),
  })
  const checkAll = async () => {
    for (const program of programs) await check(program)
  }
  return { machines, programs, renumber, start, changeMachine, checkAll, actions, pick }
}

/** A change that leaves the status as it is cannot be awaited, so this waits for a later record. */
async function flush(urls: readonly string[], version: string): Promise<void> {
  for (const [n, from] of urls.entries()) {
    const body = { addresses: [], version }
    await send(instanceUrl(from, 'marker', `m${n}`), { method: 'PUT', body })
  }
  for (const to of urls) {
    await until(`${to} has the markers`, async () => {
      const { instances } = await callJson<{ instances: Instance[] }>(
        serviceUrl(to, 'marker'),
        REPEATED,
      )
      return instances.filter((one) => one.version === version).length === urls.length || undefined
    })
  }
}

test(`a program is offered exactly if it is healthy and no reason to drain it remains (SEED=${SEED})`, async () => {
  await using nodes = await startThree()
  const urls = () => ['n1', 'n2'].map((id) => nodes.server(id).url)
  const fleet = createFleet(urls, seededRandom(SEED))
  for (const machine of fleet.machines) await fleet.renumber(machine)
  const done: string[] = []

  for (let step = 0; step < STEPS; step += 1) {
    const [name, act] = fleet.pick(fleet.actions)
    const [program, machine] = [fleet.pick(fleet.programs), fleet.pick(fleet.machines)]
    done.push(
      `${name}: ${program.client.service} on ${program.machine.hostname}, ${machine.hostname}`,
    )
    try {
      await act(program, machine)
      await flush(urls(), String(step))
      await fleet.checkAll()
    } catch (cause) {
      throw new Error(`SEED=${SEED} failed after:\n${done.slice(-25).join('\n')}`, { cause })
    }
  }

  // A hold also survives a restart of all nodes, and applies before they have a majority.
  const [held = expect.unreachable()] = fleet.machines
  await fleet.changeMachine(held, 'hold')
  await nodes.stopAll(['n1', 'n2', 'n3'])
  const { url } = await nodes.start('n1')
  const body = registration({ addresses: [`http://${held.ip}:83`] })
  const early = await call(instanceUrl(url, 'early', 'e-1'), { method: 'PUT', body })
  expect(early.text).toContain('out_of_service')
  await Promise.all(['n2', 'n3'].map((id) => nodes.start(id)))
  await nodes.untilVoters('n1', 3)
  await nodes.untilVoters('n2', 3)
  await fleet.checkAll()
  for (const program of fleet.programs) await fleet.start(program, { machine: held, port: 82 })
  await fleet.changeMachine(held, 'undrain')
  await fleet.checkAll()
})
