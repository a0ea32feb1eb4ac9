import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { setterOf } from './status-setter.ts'

test.each([
  [{ checker: 'home' }, 'a check'],
  [{ checker: 'none', checks: [] }, 'a check'],
  [{ checker: 'none' }, 'the client'],
] as const)(
  'the status of a persistent instance with %j is set by %s, until a drain',
  (checked, who) => {
    const it = setUpPlane()
    const ref = it.ref({ id: 'a' })
    const setter = () => {
      const { record } = it.plane.instance(ref).instance
      const persistence = { revision: 1, ...checked }
      return setterOf({ ...record, content: { ...record.content, persistence } })
    }
    it.register({ id: 'a' }, { status: 'down' })
    expect(setter()).toBe(who)
    it.plane.set(ref, { statusOverride: 'out_of_service' })
    expect(setter()).toBe('an operator')
  },
)
