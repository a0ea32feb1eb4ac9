import type { AppHarness } from '../app-harness.ts'

/** Assigns the shards of a group once, and returns the token of the shard `0`. */
export async function grantShards(
  { catalog, coordinator }: Pick<AppHarness, 'catalog' | 'coordinator'>,
  name: string,
): Promise<number | undefined> {
  const { groups } = catalog.catalog
  const plan = coordinator.planOf(groups.get(name))
  await groups.publish(name, { ...plan, atMs: 0, desired: undefined })
  const assignments = [...groups.get(name).assignments.values()]
  return assignments.flatMap(({ shards }) => shards.get('0')?.token ?? [])[0]
}
