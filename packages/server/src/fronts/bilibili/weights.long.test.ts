import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { A, callsOf } from './testing/calls.ts'

const KEY = { zone: 'z', env: 'e', appid: 'a', hostname: 'h' }
const PATH = '/services/a/instances/h?env=e&zone=z'

/** A call of this protocol with its `metadata.weight`, or the body of a native request. */
type Step =
  | { readonly call: 'set' | 'register'; readonly weight: string }
  | { readonly method: 'PATCH' | 'PUT'; readonly body: object }

const set = (weight: string): Step => ({ call: 'set', weight })
const register = (weight: string): Step => ({ call: 'register', weight })
const patch = (body: object): Step => ({ method: 'PATCH', body })
const patchKey = (weight: string | null): Step => patch({ metadata: { weight } })
const define = (version: string): Step => ({
  method: 'PUT',
  body: { addresses: ['http://1.1.1.1:80'], persistent: true, version },
})

test.for<{ steps: readonly Step[]; shown: string | undefined; weight: number }>([
  { steps: [set('20'), patchKey('30')], shown: '30', weight: 20 },
  { steps: [set('20'), set('0.5')], shown: '0.5', weight: 20 },
  { steps: [set('20'), patchKey('10')], shown: '10', weight: 20 },
  { steps: [set('20'), patchKey(null)], shown: undefined, weight: 20 },
  { steps: [set('20'), patchKey('30'), register('10')], shown: '30', weight: 20 },
  { steps: [set('20'), patchKey('30'), patch({ metadata: { a: '1' } })], shown: '30', weight: 20 },
  { steps: [set('20'), patchKey('30'), patch({ weight: 20 })], shown: '20', weight: 20 },
  { steps: [set('20'), patchKey('30'), patch({ resetWeight: true })], shown: '10', weight: 10 },
  { steps: [set('20'), patch({ weight: 5 }), register('10')], shown: '5', weight: 5 },
  { steps: [set('20'), patch({ weight: 5 }), patchKey('20')], shown: '20', weight: 5 },
  { steps: [patch({ weight: 5 }), patch({ metadata: { a: '1' } })], shown: '5', weight: 5 },
  { steps: [register('0.5'), set('20'), register('0.7')], shown: '0.7', weight: 20 },
  { steps: [define('1'), set('20'), patchKey('30'), define('2')], shown: '30', weight: 20 },
  { steps: [define('1'), set('20'), patch({ weight: 5 }), define('2')], shown: '5', weight: 5 },
])('clients read the latest change of the weight: $shown (%#)', async ({ steps, ...expected }) => {
  await using t = await setUpApp({ fronts: ['bilibili'] })
  t.cluster.hidesOthers = true
  const { post } = callsOf(t)
  const isPersistent = steps.some((step) => 'method' in step && step.method === 'PUT')
  for (const step of isPersistent ? steps : [register('10'), ...steps]) {
    const answer = await ('call' in step
      ? post(step.call, { ...A, metadata: JSON.stringify({ weight: step.weight }) })
      : t.api(`${step.method} ${PATH}`, { body: step.body }))
    expect(answer.status).toBeLessThan(300)
  }
  const { text } = await post('renew', KEY)
  const { data } = JSON.parse(text) as { data: { metadata: Record<string, string> } }
  const { weight } = (await t.api(`GET ${PATH}`)).body

  expect({ shown: data.metadata['weight'], weight }).toEqual(expected)
})
