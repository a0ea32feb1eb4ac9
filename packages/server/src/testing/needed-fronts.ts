/**
 * Adding all routes takes longer than most tests. So the tests of one front, of the SDK and of the
 * command get only the fronts that their file is in, or whose paths it contains.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import type { FastifyInstance } from 'fastify'
import { expect } from 'vitest'
import type { ForeignFront } from '../fronts/app.ts'

const PATHS: Readonly<Record<ForeignFront, RegExp>> = {
  bilibili: /\/discovery\//,
  eureka: /\/eureka\b/,
  consul: /(?<!registry|api|nacos)\/v1\/|consul/i,
  nacos: /\/nacos\b/,
  article: /\/api\/(?!v1)/,
  raftd: /(?<!v1)\/(?:key|lease|join|status)\b/,
  lodastack: /\/api\/v1\b/,
  sentinel: /\/registry\/machine|\/app\/|sentinel/i,
}
const NAMES = Object.keys(PATHS) as ForeignFront[]
const OF_ONE_PART =
  /\/packages\/(?:cli|client|server\/src\/(?:fronts\/(?!root|shared)|bridges\/(?=consul))(\w+))\//

/** Undefined stands for all. */
export function neededFronts(): ForeignFront[] | undefined {
  const { testPath = '' } = expect.getState()
  const part = OF_ONE_PART.exec(testPath)
  if (!part) return undefined
  const source = readFileSync(testPath, 'utf8')
  return NAMES.filter((name) => name === part[1] || PATHS[name].test(source))
}

/** Fails the test if it calls a front that was left out, since a 404 could let it pass. */
export function refuseLeftOut(app: FastifyInstance, fronts: readonly ForeignFront[] = NAMES): void {
  app.addHook('onResponse', async ({ is404, url }) => {
    const isForeign = is404 && !url.startsWith('/registry/v1')
    const missing = NAMES.filter(
      (name) => isForeign && !fronts.includes(name) && url.search(PATHS[name]) === 0,
    )
    if (missing.length === 0) return
    expect.soft(missing, `Name a path of this front in the file of the test: ${url}`).toEqual([])
  })
}
