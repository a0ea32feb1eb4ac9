import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpPlane, type PlaneHarness } from '../../testing/index.ts'
import { receive } from '../replication/receive.ts'

const WEB = { env: 'default', service: 'web' }
const A = { ...WEB, id: 'a' }
const FULL = 'This node has reached its limits.instancesMax of 2'
const DIFFERENT = 'The nodes have different default envs'

/** Starts nodes with the given default envs, and passes their own records to the plane. */
function listNodes(
  it: PlaneHarness,
  envs: Readonly<Record<string, string>>,
  zone: string = 'z1',
): void {
  for (const [node, env] of Object.entries(envs)) {
    const { plane } = setUpPlane({ node, env, zone, wallStartMs: it.clock.wallMs() })
    plane.registerSelf({ addresses: [`http://${node}:7070`] })
    const key = { env, zone, service: DISCOVERY_SERVICE, id: node }
    const { record } = plane.instance(key).instance
    const options = { isNewChange: true, isBooting: false, handOver: (): void => {} }
    expect(receive(it.plane.core, { key, record }, options)).toBe('merged')
  }
}

test('names the limit of a full node, unless the instance that was asked for is listed', () => {
  const it = setUpPlane({ limits: { instancesMax: 2 } })
  it.register({ id: 'b' })
  expect(it.plane.explain(A).sentence).not.toContain(FULL)
  it.register({ id: 'c' })
  expect(it.plane.explain(A).sentence).toContain(FULL)
  expect(it.plane.explain(WEB).sentence).toContain(FULL)
  expect(it.plane.explain({ ...WEB, id: 'b' }).sentence).not.toContain(FULL)
  expect(it.plane.explain({ ...A, hidesLimits: true }).sentence).not.toContain(FULL)
})

test('names the default envs of the nodes if they differ, and the instance is missing', () => {
  const it = setUpPlane()
  listNodes(it, { n4: 'default', n2: 'default' })
  expect(it.plane.explain(A).sentence).not.toContain(DIFFERENT)
  listNodes(it, { n3: 'prod' })
  expect(it.plane.explain(A).sentence).toContain(`${DIFFERENT} ("default" on n2, n4; "prod" on n3)`)
  it.register()
  expect(it.plane.explain(A).sentence).not.toContain(DIFFERENT)
})

test('names no default env that the reader may not see', () => {
  const it = setUpPlane()
  listNodes(it, { n4: 'default', n2: 'prod' })
  expect(it.plane.explain(A).sentence).toContain(DIFFERENT)
  const { sentence } = it.plane.explain({ ...A, among: ({ env }) => env === 'default' })
  expect(sentence).not.toMatch(/prod|different default envs \(/)
})

test('ignores the old env of a corrected node, and the nodes of other zones', () => {
  const it = setUpPlane()
  listNodes(it, { n4: 'default', n2: 'prod' })
  it.run(1_000)
  expect(it.plane.explain(A).sentence).toContain(DIFFERENT)
  listNodes(it, { n2: 'default' })
  listNodes(it, { far: 'test' }, 'z2')
  expect(it.plane.explain(A).sentence).not.toContain(DIFFERENT)
})
