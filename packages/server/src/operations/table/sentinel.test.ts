import { expect, test } from 'vitest'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import type { TestNode } from '../testing/set-up.ts'

const beatOf = (app: string, port = 8719) => {
  return { app, ip: '10.0.0.1', port, hostname: 'h', appType: 0, version: '1.8.8' }
}
const FLOW = { app: 'shop', kind: 'flow' } as const
const rulesOf = (count: number) => [{ resource: 'pay', count }]

const READ = 'read sentinel shop'
/** The machines of an application are the instances of a service. */
const OF_MACHINES = { needs: 'write services shop in infra.sentinel', isSigned: true } as const
const machineLine = (port: number) => [
  { name: 'shop', env: 'infra.sentinel', id: `10.0.0.1:${port}` },
]
const REMOVAL = { needs: 'write sentinel shop', isSigned: true, cost: 'removal' } as const
const OF_RULES = {
  needs: 'write sentinel shop',
  isSigned: true,
  audit: [{ name: 'shop', type: 'flow' }],
} as const

/** No heartbeat has an address of origin, so the node calls no machine. */
async function scene({ planes: { catalog }, sentinel }: TestNode): Promise<Cases> {
  for (const app of ['shop', 'db']) sentinel.beat(beatOf(app))
  for (const count of [1, 2]) await catalog.sentinelRules.put(FLOW, rulesOf(count))
  const oneWrite = { writes: 1, memory: 'data' } as const
  return {
    'sentinel.beat': [
      { ...OF_MACHINES, args: [beatOf('shop')] },
      {
        ...OF_MACHINES,
        args: [beatOf('shop', 1)],
        audit: machineLine(1),
        cost: { writes: 1, instances: 1, memory: 'instances' },
      },
    ],
    'sentinel.remove': [
      { ...OF_MACHINES, args: ['shop', beatOf('shop', 1)], returns: false, cost: 'removal' },
      { ...OF_MACHINES, args: ['shop', beatOf('shop')], audit: machineLine(8719), cost: 'removal' },
    ],
    'sentinel.removeById': [
      { ...REMOVAL, args: ['shop', '10.0.0.1:1'], audit: [] },
      { ...REMOVAL, args: ['shop', '10.0.0.1:8719'], audit: machineLine(8719) },
    ],
    'sentinel.removeUnhealthy': { ...REMOVAL, args: ['shop'], audit: [] },
    'sentinel.find': { args: ['shop'], needs: 'read services shop in infra.sentinel' },
    'sentinel.names': {
      args: [],
      needs: 'read services any in infra.sentinel',
      as: 'read services shop in infra.sentinel',
      returns: ['shop'],
    },
    'sentinel.list': {
      args: [{ search: '' }],
      needs: 'read sentinel any',
      as: READ,
      returns: [{ app: 'shop' }],
    },
    'sentinelTraffic.resources': { args: ['shop', { limit: 9 }], needs: READ },
    'sentinelTraffic.metrics': { args: ['shop', { limit: 9 }], needs: READ },
    'sentinelTraffic.activity': { args: ['shop', { limit: 9 }], needs: READ },
    'sentinelHistory.read': { args: ['shop', { sinceMs: 60_000, limit: 9 }], needs: READ },
    'sentinelMachines.show': { args: ['shop'], needs: READ },
    'sentinelMachines.held': {
      args: [{ app: 'shop', kinds: ['flow'] }],
      needs: READ,
      fails: 'invalid_argument',
    },
    'catalog.sentinelRules.get': { args: ['shop', 'flow'], needs: READ },
    'catalog.sentinelRules.history': { args: [FLOW], needs: READ },
    'catalog.sentinelRules.put': [
      { ...OF_RULES, args: [FLOW, rulesOf(2)], audit: [], cost: oneWrite },
      { ...OF_RULES, args: [FLOW, rulesOf(100)], cost: { ...oneWrite, sentinelBytes: 2 } },
    ],
    'catalog.sentinelRules.remove': { ...OF_RULES, args: [FLOW], cost: 'removal' },
    'catalog.sentinelRules.rollback': { ...OF_RULES, args: [FLOW], cost: oneWrite },
  }
}

test.for(rowsAbout('sentinel'))(
  '%s needs, shows, costs and logs what its cases say',
  async (row) => {
    expect(await runCases(row, scene)).toBeGreaterThan(0)
  },
)
