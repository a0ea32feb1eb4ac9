import fc from 'fast-check'
import type { AgentRuleList } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { hashToken } from '../security/index.ts'
import { as } from '../testing/index.ts'
import {
  addTeams,
  FOREIGN_MACHINES,
  machineCalls,
  sendMachineCall,
  teamRules,
  type MachineCall,
} from '../testing/routes/machine-calls.ts'
import { setUpDns, type DnsHarness } from './dns/testing/set-up.ts'

const { present, future, shared } = FOREIGN_MACHINES
const HOSTNAMES: readonly string[] = [...present, ...future, shared]
const SOURCES = { hr: '10.1.0.1', monitor: '10.2.0.1' }

const access = JSON.stringify({
  principals: {
    pay: { tokens: [hashToken('pay')], policies: ['pay'] },
    hr: { tokens: [hashToken('hr')], networks: [SOURCES.hr], policies: ['hr'] },
    monitor: { tokens: [hashToken('monitor')], networks: [SOURCES.monitor], policies: ['reader'] },
    agent: { tokens: [hashToken('agent')], policies: ['agent'] },
  },
  policies: { pay: teamRules('pay'), hr: teamRules('hr') },
})

interface Target {
  readonly targets: readonly string[]
  readonly labels: Readonly<Record<string, string>>
}

/** What the clients of `hr` get. For the shared machine, they may also see that `pay` has it. */
async function seenByHr(dns: DnsHarness) {
  const get = async <T>(who: string, path: string) => {
    const { status, body } = await dns.app.api(`GET ${path}`, as(who))
    expect(status).toBe(200)
    return body as T
  }
  const seen: Record<string, unknown> = {}
  for (const hostname of HOSTNAMES) {
    const list = await get<AgentRuleList>('agent', `/agent-rules?hostname=${hostname}`)
    const isPrimary = (ns: string) => hostname !== shared || !list.guests?.includes(ns)
    const names = list.rules
      .filter(({ ns }) => isPrimary(ns))
      .map((rule) => rule.properties['name'])
    seen[`rules ${hostname}`] = [list.namespaces.filter(isPrimary), names]
  }
  for (const [who, source] of Object.entries(SOURCES)) {
    const names = [...HOSTNAMES.map((hostname) => `${hostname}.node`), 'hr.namespace']
    seen[`dns ${who}`] = names.map((name) => dns.look(`${name}.rollcall`, 'A', { source }))
    const groups = await get<Target[]>(who, '/prometheus/targets?kind=machines&port=9100')
    seen[`targets ${who}`] = groups.flatMap(({ targets, labels }) => {
      const { __meta_rollcall_id: id = '', __meta_rollcall_namespaces: ns, ...rest } = labels
      return HOSTNAMES.includes(id) ? [[id, targets, id === shared || ns, rest]] : []
    })
  }
  for (const ns of ['hr', 'pool']) {
    const list = await get<{ resources: { ns: string; properties: object }[] }>(
      'hr',
      `/resources/machine?ns=${ns}`,
    )
    seen[`list ${ns}`] = list.resources.map((row) => [row.ns, row.properties])
  }
  return seen
}

async function after(calls: readonly MachineCall[], statuses = new Set<number>()) {
  await using dns = await setUpDns({ fronts: 'all', access })
  await addTeams(dns.app.catalog.catalog)
  for (const call of calls) statuses.add((await sendMachineCall(dns.app, call)).status)
  const before = await seenByHr(dns)
  for (const hostname of future) {
    await dns.app.ask('POST /api/v1/agent/ns', {
      ...as('agent'),
      body: { hostname, ip: '10.0.0.9' },
    })
  }
  return { before, reported: await seenByHr(dns) }
}

test(
  'no calls of a team change what another gets for its machines',
  { timeout: 600_000 },
  async () => {
    const expected = await after([])
    expect(expected.reported).toMatchObject({
      'rules hr-9': [['hr/web'], ['hr-payroll']],
      'targets hr': { length: HOSTNAMES.length },
      'dns monitor': expect.arrayContaining(['10.0.0.2', '10.0.0.4', '10.0.0.9']),
    })
    const statuses = new Set<number>()
    const property = fc.asyncProperty(
      fc.array(machineCalls, { minLength: 20, maxLength: 30 }),
      async (calls) => {
        expect(await after(calls, statuses)).toEqual(expected)
      },
    )
    await fc.assert(property, { seed: 1, numRuns: 60 })
    expect([...statuses]).toEqual(expect.arrayContaining([200, 201, 403]))
    expect(statuses).not.toContain(500)
  },
)
