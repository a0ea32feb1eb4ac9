/**
 * `rollcall lodastack init`: prepares a registry for the programs of lodastack.
 *
 * @module
 */

import type { Command } from 'commander'
import type { RollcallClient } from '@rollcall/client'
import { countText, RegistryError, type NamespaceTree } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { splitPath } from '../../options/namespace-path.ts'
import { MONITOR_NAMESPACES, STANDARD_COLLECTS } from './lodastack-content.ts'

/** The name of the root namespace, which is hard-coded in lodastack's alarm-adapter. */
const ROOT_NAME = 'loda'
const WHOLE_TREE = 64
const COLLECT = 'collect'
/** These namespaces get each standard collect that they lack; others only if they have no collect. */
const COMPLETED: ReadonlySet<string> = new Set([
  '',
  'pool',
  ...MONITOR_NAMESPACES.map(({ path }) => path),
])

export function addLodastack(program: Command, context: CommandContext): void {
  const command = program
    .command('lodastack')
    .description('prepare the registry for the agents and services of lodastack')
    .command('init')
    .description('add the monitor namespaces and the standard collects; overwrites nothing')
  setAction(command, context, async ({ client, print }: Call) => {
    const root = await client.namespaces.get('', { depth: WHOLE_TREE })
    const existing = root ? flattened(root) : []
    const missing = missingIn(existing)
    // The collects come first, so that the new namespaces get copies.
    let collects = 0
    for (const namespace of existing) collects += await addCollects(client, namespace)
    for (const { path, kind, comment } of missing) {
      const { parent, name } = splitPath(path)
      await client.namespaces.create(parent, { name, kind, comment })
    }
    const namespaces = missing.map(({ path }) => path)
    const advice = `lodastack expects the root "${ROOT_NAME}"; start the nodes with --root-name ${ROOT_NAME}.`
    print({ namespaces, collects, rootName: root?.name }, () => [
      `Created ${countText(missing.length, 'namespace')}, and added ${countText(collects, 'collect')} to existing ones.`,
      ...(root?.name === ROOT_NAME ? [] : [advice]),
    ])
  })
}

function flattened(tree: NamespaceTree): readonly NamespaceTree[] {
  return [tree, ...tree.children.flatMap(flattened)]
}

/** Throws `invalid_parent` before any write, if a leaf has the name of an inner namespace. */
function missingIn(existing: readonly NamespaceTree[]): typeof MONITOR_NAMESPACES {
  const kinds = new Map(existing.map(({ path, kind }) => [path, kind]))
  const leaf = MONITOR_NAMESPACES.find(
    ({ path, kind }) => kind === 'inner' && kinds.get(path) === 'leaf',
  )
  if (!leaf) return MONITOR_NAMESPACES.filter(({ path }) => !kinds.has(path))
  const message = `"${leaf.path}" is a leaf, and lodastack needs namespaces below it; rename it with "rollcall ns move", or make it a branch with "rollcall ns set".`
  throw new RegistryError('invalid_parent', message, { details: { path: leaf.path } })
}

/** Returns the number of added collects. An inner namespace gets them as templates. */
async function addCollects(client: RollcallClient, namespace: NamespaceTree): Promise<number> {
  const { path: ns, kind, resources } = namespace
  if (!COMPLETED.has(ns) && (resources[COLLECT] ?? 0) > 0) return 0
  const template = kind === 'inner'
  const known = new Set<string | undefined>()
  for await (const { properties } of client.resources.every({ type: COLLECT, ns, template })) {
    known.add(properties['name'])
  }
  const adds = STANDARD_COLLECTS.filter(({ name }) => !known.has(name)).map((properties) => ({
    add: { ns, properties },
  }))
  if (adds.length > 0) await client.resources.batch(COLLECT, adds, { template })
  return adds.length
}
