/**
 * The steps that the suites `eureka` and `consul` share. Both servers get the same requests.
 *
 * @module
 */

import { invariant } from '@rollcall/runtime'
import { ask, compare, underWrk, type Answer, type Server, type Side } from '../clients/contest.ts'
import { SERVICES, type Request } from '../clients/requests.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import { isSelected, type Bench, type Row } from '../suite/scenario.ts'

export const READ_TARGET = 5
export const WRITE_TARGET = 2
/** The metadata `build` at first, and after a registration with `{trace}`. */
export const FIRST_BUILD = 'first-build'
export const CHANGED_BUILD = /"build":"[\da-f]{10}"/

/** A server, and the number of instances or keys that requests use in turn. */
export interface Party extends Server {
  readonly count: number
}

export interface Parties {
  readonly ours: Party
  readonly theirs: Party
  /** The name of the other server. */
  readonly peer: string
}

export interface Duel {
  /** For `--only`. */
  readonly name: string
  readonly measure: string
  readonly request: Request
  readonly target: number
  /** Judges the answer for the last instance or key. */
  readonly isRight: (answer: Answer) => boolean
  /** Judges a server after the load. */
  readonly hasWorked?: (server: Server) => Promise<boolean>
  readonly connections?: number
  /** For the other server. */
  readonly warmUpSeconds?: number
}

const OUR_WARM_UP_SECONDS = 3
const SENDERS = 16

export function instancesIn({ quick }: Bench): number {
  return quick ? SERVICES : 10 * SERVICES
}

/** Sends a request once for each number from `first` to the count of the party. */
export async function askEach(party: Party, request: Request, first: number = 0): Promise<void> {
  let next = first
  const sender = async (): Promise<void> => {
    for (let n = next++; n < party.count; n = next++) await ask(party, request, n)
  }
  await Promise.all(Array.from({ length: SENDERS }, sender))
}

/** Returns the side of one server, after checking its answer. */
export async function sideOf(bench: Bench, party: Party, duel: Duel): Promise<Side> {
  const { request, isRight, connections = CONNECTIONS } = duel
  const answer = await ask(party, request, party.count - 1)
  const wrong = `${party.url}${request.path} is wrong: ${answer.text.slice(0, 2_000)}`
  invariant(isRight(answer), wrong)
  const ids = () => ({ first: 0, count: party.count })
  return underWrk(bench, party, { request, answer, ids, connections })
}

/** Returns no row if the duel is not selected. */
export async function fight(bench: Bench, parties: Parties, duel: Duel): Promise<Row[]> {
  const { name, measure, target, hasWorked, warmUpSeconds = OUR_WARM_UP_SECONDS } = duel
  if (!isSelected(bench.only, name)) return []
  bench.note(measure)
  const warmed = async (party: Party, seconds: number): Promise<Side> => ({
    ...(await sideOf(bench, party, duel)),
    warmUpSeconds: bench.quick ? 1 : seconds,
  })
  const ours = await warmed(parties.ours, OUR_WARM_UP_SECONDS)
  const side = await warmed(parties.theirs, warmUpSeconds)
  const rows = await compare(bench, {
    measure,
    ours,
    rivals: [{ name: parties.peer, target, side }],
  })
  for (const party of [parties.ours, parties.theirs]) {
    invariant((await hasWorked?.(party)) ?? true, `${measure} had no effect at ${party.url}.`)
  }
  return rows
}

export function occurrences(text: string, part: string): number {
  return text.split(part).length - 1
}
