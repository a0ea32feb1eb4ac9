/**
 * A running catalog plane with the memory engine and a fake clock.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { foldName, NACOS_HISTORY, readSentinelRules, typeFlagsOf } from '@rollcall/protocol'
import { checkAgentRule } from '@rollcall/protocol/agent-rules'
import { seededRandom, silentLog, start, type Logger } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { selfRegistrationOf } from '../../consul/index.ts'
import { Catalog, type CatalogNodes, type Resource } from '../../catalog/index.ts'
import { createMemoryEngine } from '../../engines/memory/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { BreakableEngine } from './breakable-engine.ts'
import { SyntaxChecks } from '../../node/syntax/syntax-checks.ts'

export interface CatalogSetUp {
  readonly seed?: number
  readonly startRevision?: number
  readonly node?: string
  /** The name of the root namespace in foreign protocols. */
  readonly rootName?: string | undefined
  readonly hasPrincipals?: boolean
  readonly nodes?: () => CatalogNodes
  readonly memoryLimitBytes?: number
  readonly resourceHistory?: { readonly maxAgeMs: number; readonly maxBytes: number }
  /** A clock that the test shares with other parts. */
  readonly clock?: FakeClock
  readonly metrics?: Partial<Metrics>
  readonly log?: Logger
}

export interface CatalogHarness extends AsyncDisposable {
  readonly clock: FakeClock
  readonly engine: BreakableEngine
  readonly catalog: Catalog
  /** The folder of the plane for uploads. It exists during a restore. */
  readonly spoolFolder: string
  /** Starts another plane on the same engine, like another node or a restarted one. The test has to stop it. */
  readonly another: (node?: string) => Promise<{ readonly catalog: Catalog } & AsyncDisposable>
  /** Stops the plane, but not the engine. */
  readonly stop: () => Promise<void>
}

/** Starts the engine and the plane. Resolves when the view is complete. */
export async function setUpCatalog(setUp: CatalogSetUp = {}): Promise<CatalogHarness> {
  const { seed = 1, node = 'n1', rootName, metrics, clock = new FakeClock() } = setUp
  const random = seededRandom(seed)
  const { startRevision = 0 } = setUp
  const engine = new BreakableEngine(
    createMemoryEngine({ clock, random, log: silentLog, startRevision }),
  )
  const engineRuns = start(engine)
  // Exists only during a restore.
  const spools = join(tmpdir(), `rollcall-spool-${randomUUID()}`)
  const startPlane = async (of: string) => {
    const catalog = new Catalog({
      node: of,
      rootName,
      hasPrincipals: setUp.hasPrincipals,
      nodes: setUp.nodes,
      ...(setUp.resourceHistory && { resourceHistory: setUp.resourceHistory }),
      memoryLimitBytes: setUp.memoryLimitBytes,
      foldName,
      defaultHistory: [NACOS_HISTORY],
      typeFlagsOf,
      checkSyntax: new SyntaxChecks(clock).check,
      checkAgentRule,
      readSentinelRules,
      selfRegistrationOf,
      sessionProtocol: 'consul',
      engine,
      clock,
      random,
      log: setUp.log ?? silentLog,
      metrics: { ...createHandles(), ...metrics },
      spoolFolder: join(spools, of),
    })
    const runs = start(catalog)
    await clock.advance(0)
    return { catalog, [Symbol.asyncDispose]: () => runs[Symbol.asyncDispose]() }
  }
  const first = await startPlane(node)
  const stop = async () => {
    await first[Symbol.asyncDispose]()
  }
  return {
    clock,
    engine,
    catalog: first.catalog,
    spoolFolder: join(spools, node),
    another: (of = node) => startPlane(of),
    stop,
    async [Symbol.asyncDispose]() {
      await stop()
      await engineRuns[Symbol.asyncDispose]()
      await rm(spools, { recursive: true, force: true })
    },
  }
}

/** Finds a resource by the primary key of its type. */
export function resourceByKey(
  { resources, types }: Catalog,
  [type, ns, key]: readonly [type: string, ns: string, key: string],
): Resource | undefined {
  const primaryKey = types.get(type)?.primaryKey ?? ''
  const all = resources.list({ type, ns, limit: Infinity }).resources
  return all.find(({ properties }) => properties[primaryKey] === key)
}
