/**
 * The steps that the suites `eureka`, `consul` and `nacos` share. Both servers get the same requests.
 *
 * @module
 */

import { invariant } from '@rollcall/runtime'
import {
  ask,
  compare,
  underWrk,
  type Answer,
  type Server,
  type CountingSide,
  type Side,
} from '../clients/contest.ts'
import { newIds, SERVICES, type Request } from '../clients/requests.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import { beside, isSelected, type Bench, type Row } from '../suite/scenario.ts'
import { residentMiB } from '../tools/resident-memory.ts'

export const READ_TARGET = 5
export const WRITE_TARGET = 2
/** The metadata `build` of the instances that fill a server. */
export const FIRST_BUILD = 'first-build'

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
  /** Each request is for an instance that the server has never seen. */
  readonly isNew?: boolean
  /** Judges a server after the load, which has included a request for number `n`. */
  readonly hasWorked?: (server: Server, n: number) => Promise<boolean>
  readonly connections?: number
  /** For the other server. */
  readonly warmUpSeconds?: number
  readonly quietMs?: number
}

const OUR_WARM_UP_SECONDS = 3
const SENDERS = 16
/** Each run gets this far. */
const SAMPLE = 5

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
export async function sideOf(
  bench: Bench,
  party: Party,
  duel: Pick<Duel, 'request' | 'isRight' | 'isNew' | 'connections'>,
): Promise<CountingSide> {
  const { request, isRight, connections = CONNECTIONS } = duel
  const answer = await ask(party, request, party.count - 1)
  const wrong = `${party.url}${request.path} is wrong: ${answer.text.slice(0, 2_000)}`
  invariant(isRight(answer), wrong)
  const ids = duel.isNew ? newIds() : () => ({ first: 0, count: party.count })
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
    quietMs: duel.quietMs,
  })
  const ours = await warmed(parties.ours, OUR_WARM_UP_SECONDS)
  const side = await warmed(parties.theirs, warmUpSeconds)
  const rows = await compare(bench, {
    measure,
    ours,
    rivals: [{ name: parties.peer, target, side }],
  })
  const n = SAMPLE + (duel.isNew ? newIds()().first : 0)
  for (const party of [parties.ours, parties.theirs]) {
    invariant((await hasWorked?.(party, n)) ?? true, `${measure} had no effect at ${party.url}.`)
  }
  return rows
}

/** The resident memory of both servers, with the greatest ratio that meets the target. */
export function residentBeside(
  { ours, theirs, peer }: Parties,
  ratioMax: number,
): Omit<Row, 'measure'> {
  const [our, their] = [residentMiB(ours.pid), residentMiB(theirs.pid)]
  const targets = [{ text: `≤ ${ratioMax}`, isMet: our / their <= ratioMax }]
  return { ...beside({ value: our, unit: ' MiB' }, peer, their), targets, details: {} }
}

export function occurrences(text: string, part: string): number {
  return text.split(part).length - 1
}
