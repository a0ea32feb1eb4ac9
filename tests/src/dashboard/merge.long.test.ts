/**
 * Merges generated edits of a gateway's routes, and compares each result with `git merge-file` and
 * with what the two people meant.
 */

import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder, testSeed } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { merge } from '../../../packages/dashboard/src/model/merge.ts'

interface Route {
  readonly id: string
  readonly uri: string
  readonly filters: readonly string[]
}

const SEED = testSeed()
const COUNT = 300
const ROUTES: readonly Route[] = Array.from({ length: 8 }, (_, at) => ({
  id: `route-${at}`,
  uri: at % 3 === 0 ? `lb://service-${at}` : 'lb://shop',
  filters: ['Strip=1', 'Retry=3'],
}))

const EDITS = {
  delete: () => [],
  insert: (route, by) => [
    route,
    { ...route, id: by, filters: ['Strip=1', 'Retry=3'], uri: 'lb://shop' },
  ],
  redirect: (route, by) => [{ ...route, uri: `lb://${by}` }],
  append: (route, by) => [{ ...route, filters: [...route.filters, `Last=${by}`] }],
  prepend: (route, by) => [{ ...route, filters: [`First=${by}`, ...route.filters] }],
  remove: (route) => [{ ...route, filters: route.filters.filter((one) => one !== 'Retry=3') }],
} satisfies Record<string, (route: Route, by: string) => Route[]>

interface Edit {
  readonly kind: keyof typeof EDITS
  readonly id: string
}

const EDIT: fc.Arbitrary<Edit> = fc.record({
  kind: fc.constantFrom(...(Object.keys(EDITS) as Edit['kind'][])),
  id: fc.constantFrom(...ROUTES.map(({ id }) => id)),
})

const listOf = (items: readonly string[]) => items.map((item) => `  - ${item}\n`).join('')
const LAYOUTS: Record<string, (routes: readonly Route[]) => string> = {
  YAML: (routes) =>
    routes
      .map(({ id, uri, filters }) => `- id: ${id}\n  uri: ${uri}\n  filters:\n${listOf(filters)}`)
      .join(''),
  'YAML with sorted keys': (routes) =>
    routes
      .map(({ id, uri, filters }) => `- filters:\n${listOf(filters)}  id: ${id}\n  uri: ${uri}\n`)
      .join(''),
  JSON: (routes) => `${JSON.stringify(routes, undefined, 2)}\n`,
}

function edited(routes: readonly Route[], { kind, id }: Edit, by: string): Route[] {
  return routes.flatMap((route) => (route.id === id ? EDITS[kind](route, by) : route))
}

/** Returns undefined for a conflict. */
function mergedByGit(folder: string, texts: Record<'base' | 'mine' | 'theirs', string>) {
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(folder, name), text)
  const args = ['merge-file', '--stdout', 'mine', 'base', 'theirs']
  const { status, stdout, error } = spawnSync('git', args, { cwd: folder, encoding: 'utf8' })
  if (error) throw error
  return status === 0 ? stdout : undefined
}

test.each(Object.entries(LAYOUTS))(
  `in %s, a merge without a conflict is that of Git, and what both meant (SEED=${SEED})`,
  async (_, textOf) => {
    await using folder = await temporaryFolder()
    const base = textOf(ROUTES)
    let mergedCount = 0
    for (const [my, their] of fc.sample(fc.tuple(EDIT, EDIT), {
      seed: SEED,
      numRuns: COUNT,
      unbiased: true,
    })) {
      const myRoutes = edited(ROUTES, my, 'me')
      const [mine, theirs] = [textOf(myRoutes), textOf(edited(ROUTES, their, 'them'))]
      const merged = merge(base, mine, theirs)
      if (!merged || merged.withMine !== merged.withTheirs) continue
      mergedCount += 1
      expect(merged.withMine).toBe(mergedByGit(folder.path, { base, mine, theirs }))
      expect(merged.withMine).toBe(textOf(edited(myRoutes, their, 'them')))
    }
    expect(mergedCount / COUNT).toBeGreaterThan(0.7)
  },
)
