/**
 * Reads the namespaces of a catalog with their content, and checks that their keys in the engine form
 * a tree.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { RegistryError } from '@rollcall/protocol/errors'
import { expect } from 'vitest'
import type { Catalog } from '../../catalog/catalog.ts'
import type { Engine } from '../../catalog/engine.ts'
import type { FakeClock } from '@rollcall/runtime/testing'

const MANY = 100_000

/** Returns the kind, the resources and the templates of each namespace, by path. */
function treeContent(catalog: Catalog, types: readonly string[]): Record<string, unknown> {
  const { namespaces, resources } = catalog
  return Object.fromEntries(
    Array.from(namespaces.below(''), (namespace) => {
      const held = types.flatMap((type) =>
        [false, true].flatMap((template) => {
          const isOwn = template === (namespace.kind === 'inner')
          const query = { type, ns: namespace.path, template, limit: MANY }
          return isOwn ? resources.list(query).resources : []
        }),
      )
      return [namespace.path, { namespace, held }]
    }),
  )
}

async function keysOf(engine: Engine, prefix: string): Promise<Map<string, string>> {
  const { entries } = await engine.range({ prefix, limit: 10_000 })
  return new Map(
    entries.map(({ key, value }) => [key.slice(prefix.length), Buffer.from(value).toString()]),
  )
}

/**
 * Checks that each parent has exactly one key for each of its children, that all namespaces can be
 * reached from the root, that every row belongs to a namespace, and that ids are unique in it.
 */
export async function checkTreeKeys(engine: Engine, catalog: Catalog): Promise<void> {
  const names = await keysOf(engine, 'n/')
  const nodes = await keysOf(engine, 'i/')
  const written = Array.from(nodes, ([id, text]) => {
    const { parent, name } = JSON.parse(text) as { parent: string; name: string }
    return [`${parent}/${name}`, id] as const
  }).filter(([, id]) => id.length > 1)
  expect(new Map(written)).toEqual(names)
  const reached = new Set(Array.from(catalog.namespaces.below(''), ({ id }) => id))
  for (const id of nodes.keys()) expect(reached).toContain(id)
  const ids = new Set<string>()
  for (const [key, text] of await keysOf(engine, 'r/')) {
    const [ns = '', type = ''] = key.split('/')
    expect(reached).toContain(ns)
    if (type === '!v') continue
    const place = `${ns}/${type}/${(JSON.parse(text) as { _id: string })._id}`
    expect(ids).not.toContain(place)
    ids.add(place)
  }
}

/** Returns the result or the error code of each call. Advances the clock for calls that wait. */
export async function endings<T>(
  clock: FakeClock,
  promises: readonly Promise<T>[],
): Promise<readonly (T | RegistryError)[]> {
  const left = new Set(promises)
  const ends = promises.map(async (promise) => {
    try {
      return await promise
    } catch (error) {
      if (error instanceof RegistryError) return error
      throw error
    } finally {
      left.delete(promise)
    }
  })
  while (left.size > 0) await clock.advance(5)
  return Promise.all(ends)
}

/** Expects two catalogs to be equal, and reports their differences. */
export function expectSameTree(one: Catalog, other: Catalog, types: readonly string[]): void {
  const [left, right] = [treeContent(one, types), treeContent(other, types)]
  if (!isDeepStrictEqual(left, right)) expect(left).toEqual(right)
}

/** Delays a call by some steps, so that it can meet a concurrent call at each of its steps. */
export async function aLittleLater<T>(steps: number, act: () => Promise<T>): Promise<T> {
  for (let step = 0; step < steps; step += 1) await Promise.resolve()
  return act()
}
