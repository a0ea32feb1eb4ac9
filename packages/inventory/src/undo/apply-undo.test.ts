import { RegistryError } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { applyUndo } from './apply-undo.ts'
import type { RestoredNamespace } from './plan-namespaces.ts'
import type { UndoPlan } from './plan-undo.ts'
import type { UndoClient } from './reads.ts'

const LEAF = { path: 'shop/web', kind: 'leaf' } as const
const PLANNED = { type: 'machine', name: 'web', ns: 'a', reason: 'It has changed.' }

/** The client fails each write of a pattern with `error`. */
async function apply(namespace: RestoredNamespace, error?: RegistryError) {
  const writes: object[] = []
  const write = async (_: string, settings: { match?: string }) => {
    if (error && settings.match !== undefined) throw error
    writes.push(settings)
  }
  const client = { namespaces: { create: write, change: write } } as unknown as UndoClient
  const plan = { change: { id: 'c' }, namespaces: [namespace], batches: [], conflicts: [PLANNED] }
  return { ...(await applyUndo(client, plan as unknown as UndoPlan)), writes }
}

test('a namespace returns with its pattern', async () => {
  const namespace = { ...LEAF, match: '^web' }
  expect(await apply(namespace)).toMatchObject({
    namespaces: [namespace],
    conflicts: [PLANNED],
    refused: [],
    writes: [{ name: 'web', match: '^web', copyTemplates: false }],
  })
})

test.for<[Partial<RestoredNamespace>, number]>([
  [{}, 1],
  [{ ifRevision: 5, comment: 'old' }, 1],
  [{ ifRevision: 5 }, 0],
])(
  'a refused pattern becomes a conflict, and the rest of %j takes %i writes',
  async ([more, count]) => {
    const error = new RegistryError('forbidden', 'No.', { details: { match: '^web' } })
    const { namespaces, conflicts, refused, writes } = await apply(
      { ...LEAF, ...more, match: '^web' },
      error,
    )
    expect(namespaces).toEqual(count > 0 ? [{ ...LEAF, ...more }] : [])
    expect(writes).toHaveLength(count)
    const reason = expect.stringContaining('may not set its pattern "^web"')
    expect(refused).toEqual([{ type: 'namespace', name: 'shop/web', ns: 'shop', reason }])
    expect(conflicts).toEqual([...refused, PLANNED])
  },
)

test.for([
  new RegistryError('forbidden', 'No.'),
  new RegistryError('invalid_argument', 'No.', { details: { match: '^web' } }),
])('another failure ends the undo: $code', async (error) => {
  await expect(apply({ ...LEAF, match: '^web' }, error)).rejects.toBe(error)
})
