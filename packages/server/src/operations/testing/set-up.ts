/**
 * A node without a server, and callers whose rights are written as short texts.
 *
 * @module
 */

import type { Area, Level } from '@rollcall/protocol'
import { invariant, silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { MemoryRoom, WorkingMemory, type GrowthKind } from '../../bridges/index.ts'
import { MARKS } from '../../bridges/memory/marks.ts'
import type { AuditEvent, Caller, Need } from '../../security/index.ts'
import { Policy, Rights } from '../../security/rights.ts'
import { accessText, withLimits } from '../../testing/security/access.ts'
import { FakeHeap } from '../../testing/fake-heap.ts'
import { setUpPlanes, type PlanesHarness, type PlanesSetUp } from '../../testing/planes-harness.ts'
import type { Operations } from '../operations.ts'

/**
 * `LEVEL AREA [all|any] [NAME] [in ENV]`. As a right of a caller, `write keys pay/` is a rule for that
 * prefix. As the need of a call, `read keys pay/a` is one key, `read keys all pay/` is every key with
 * the prefix, and `read keys any pay/` is at least one of them.
 */
export type Right = `${Level} ${Area}` | `${Level} ${Area} ${string}`

/** What calls have taken from the limits of `team`. Further fields are the limits in which they needed room. */
export type Charged = Readonly<Record<string, number | GrowthKind | true | undefined>> & {
  readonly writes?: number
  /** The kind of memory for which the node must have room. */
  readonly memory?: GrowthKind
  /** Whether the rate of writes could not have refused them. */
  readonly isUnrated?: true
}

export interface TestNode extends PlanesHarness {
  /** The audit log. */
  readonly lines: AuditEvent[]
  /** Returns the operations of one request of the principal `team`, with these rights. */
  readonly as: (...rights: readonly Right[]) => Operations
  /** Returns what was charged since the last call of this function. */
  readonly charged: () => Charged
  /** Leaves no memory for new keys and resources. */
  readonly fillMemory: () => Promise<void>
}

export const ADDRESS = '10.0.0.9'

/** The limits of `team` refuse nothing. They only cause its calls to be charged. */
const ACCESS = withLimits(accessText({ team: [] }), { team: { writesPerSecond: 1_000 } })
const MEMORY_BYTES = 100_000_000
const FORM = /^(\w+) (\w+)(?: (all|any)\b)?(?: (?!in )(\S+))?(?: in (\S+))?$/

export function needOf(right: Right): Need {
  const [, may, area, scope, name = '', env] = FORM.exec(right) ?? []
  invariant(may !== undefined, `"${right}" is a right`)
  const below = scope === 'any' ? 'some' : scope
  return { area, may, name, ...(env && { env }), ...(below && { below }) } as Need
}

function rightsOf(...rights: readonly Right[]): Rights {
  const rules = rights.map(needOf).map(({ area, may, name: prefix, env }) => {
    return { policy: 'own', area, may, prefix, ...(env && { env }) }
  })
  return new Rights([new Policy(rules)])
}

export function callerWith(...rights: readonly Right[]): Caller {
  return { principal: 'team', by: 'token', rights: rightsOf(...rights), address: ADDRESS }
}

export async function setUpNode(setUp: PlanesSetUp = {}): Promise<TestNode> {
  const lines: AuditEvent[] = []
  let charged: Record<string, Charged[string]> = {}
  const [heap, clock] = [new FakeHeap(), new FakeClock()]
  let memory: MemoryRoom | undefined
  const t = await setUpPlanes({
    access: ACCESS,
    auditLog: { write: (line) => lines.push(line), search: () => Promise.resolve([]) },
    memoryOf: (parts) => {
      const options = { heap, clock, cluster: { members: () => [] }, log: silentLog }
      const workingMemory = new WorkingMemory(MEMORY_BYTES)
      memory = new MemoryRoom({ ...parts, ...options, workingMemory, onRefusal() {} })
      return memory
    },
    ...setUp,
  })
  t.cluster.hidesOthers = true
  const add = (what: string, amount: number): void => {
    charged[what] = Number(charged[what] ?? 0) + amount
  }
  let isRated = false
  observe(t.planes.memory, 'check', (kind) => (charged['memory'] = kind))
  observe(t.ofPrincipals, 'checkRoom', (_, what, amount) => add(what, amount))
  for (const account of t.ofPrincipals.accounts) {
    observe(account, 'checkRate', () => (isRated = true))
    observe(account, 'noteWrites', (count) => add('writes', count))
  }
  return {
    ...t,
    lines,
    as: (...rights) => t.operationsOf(callerWith(...rights)),
    async fillMemory() {
      invariant(memory !== undefined, 'the node has its own guard of the memory')
      await using _running = start(memory)
      heap.liveBytes = MARKS.data * MEMORY_BYTES
      await clock.advance(3_000)
    },
    charged() {
      const all = 'writes' in charged && !isRated ? { ...charged, isUnrated: true } : charged
      ;[charged, isRated] = [{}, false]
      return all as Charged
    },
  }
}

/** Shows the arguments of each call of a method to `listener`, and then makes the call. */
export function observe<
  Name extends string,
  Part extends Record<Name, (...args: never) => unknown>,
>(part: Part, name: Name, listener: (...args: Parameters<Part[Name]>) => unknown): void {
  const method = part[name]
  Reflect.set(part, name, (...args: Parameters<Part[Name]>): unknown => {
    listener(...args)
    return Reflect.apply(method, part, args) as unknown
  })
}

export const bytesOf = (text: string): Uint8Array => Buffer.from(text)
