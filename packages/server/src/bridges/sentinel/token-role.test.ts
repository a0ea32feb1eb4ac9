import type { Command } from '@rollcall/sentinel'
import { expect, test } from 'vitest'
import type { CalledMachine } from './callers.ts'
import { readTokenRole } from './token-role.ts'

type Answers = Record<string, unknown>

const CLIENT = { clientState: 2, serverHost: 'h1', serverPort: 18730 }
const asClient = (config?: object) => ({
  getClusterMode: { mode: 0 },
  'cluster/client/fetchConfig': config,
})
const SERVER = {
  getClusterMode: { mode: 1 },
  'cluster/server/info': { port: 18730 },
  'cluster/server/flowRules':
    '[{"count":5.0,"clusterConfig":{"flowId":9007199254740993,"thresholdType":1}}]',
  'cluster/server/paramRules': [],
}
const UNKNOWN = { role: 'unknown' }

test.each<[Answers, object]>([
  [{}, UNKNOWN],
  [{ getClusterMode: '<html>' }, UNKNOWN],
  [{ getClusterMode: { mode: -1 } }, { role: 'alone' }],
  [asClient(CLIENT), { role: 'client', host: 'h1', port: 18730 }],
  [asClient({ ...CLIENT, clientState: 0 }), { role: 'alone' }],
  [asClient({ ...CLIENT, serverHost: 'h1; run this' }), UNKNOWN],
  [asClient({ ...CLIENT, serverHost: null }), UNKNOWN],
  [asClient({ ...CLIENT, serverPort: 'x' }), UNKNOWN],
  [asClient(undefined), UNKNOWN],
  [
    SERVER,
    {
      role: 'server',
      port: 18730,
      flow: { '9007199254740993': '5 for all machines together' },
      param: {},
    },
  ],
  ...['info', 'flowRules', 'paramRules'].map((name): [Answers, object] => [
    { ...SERVER, [`cluster/server/${name}`]: undefined },
    UNKNOWN,
  ]),
])('the role for the answers %j', async (answers, role) => {
  const call = async (_: unknown, { name }: Command) => {
    const answer = answers[name]
    if (answer === undefined) return { outcome: 'rejected' as const, reason: 'unknown command' }
    return {
      outcome: 'answered' as const,
      text: typeof answer === 'string' ? answer : JSON.stringify(answer),
    }
  }
  expect(await readTokenRole({ call }, {} as CalledMachine)).toEqual(role)
})
