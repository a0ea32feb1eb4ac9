/**
 * Seeded calls for keys, transactions and sessions. Each server has its own indexes and ids of
 * sessions, so a call is a function of what the client knows about its server.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import { oneOf } from '../../robustness/dice.ts'

export interface Known {
  /** In the order of their creation, also those that have ended. */
  readonly sessions: readonly string[]
  /** The `ModifyIndex` of a key; 0 if it does not exist. */
  indexOf(key: string): number
}

export interface KeyCall {
  readonly line: (known: Known) => string
  readonly body?: (known: Known) => unknown
  /** Keys that it may write without `acquire` or `release`. */
  readonly sets?: readonly string[]
}

const LOCKED = ['a', 'a/', 'a/b', 'a/b/c', 'a/é x', 'ab', 'l/1', 'l/2']
/** These get equal and empty values, and no locks. */
const PLAIN = ['p/1', 'p/2/']
const PREFIXES = ['', 'a', 'a/', 'a/b', 'l/', 'p/', 'none']
const FLAGS = ['0', '0', '42', '3304740253564472344']
const SESSIONS = [
  {},
  { Name: 'n', LockDelay: '0s', TTL: '1h' },
  { name: 'é', lockdelay: 0, behavior: 'delete', Checks: [] },
  { LockDelay: '0ms', Behavior: 'delete', TTL: '3600s', NodeChecks: ['serfHealth'] },
  { LockDelay: '0s', Behavior: 'release', Checks: ['serfHealth'] },
]
const READ_VERBS = ['get', 'get-tree', 'check-index', 'check-session', 'check-not-exists']
const WRITE_VERBS = ['set', 'set', 'cas', 'lock', 'lock', 'unlock', 'delete', 'delete-cas']
const RECENT_SESSIONS = 3

export function writeOf(random: Random): KeyCall {
  const key = oneOf(LOCKED, random)
  const flags = oneOf(FLAGS, random)
  const [session, index] = [sessionOf(random), casOf(key, random)]
  const value = String(random())
  const put = (query: (known: Known) => string): KeyCall => ({
    line: (known) => `PUT /v1/kv/${encodeURI(key)}?flags=${flags}&${query(known)}`,
    body: () => value,
  })
  const remove = (path: (known: Known) => string): KeyCall => ({
    line: (known) => `DELETE /v1/kv/${encodeURI(path(known))}`,
  })
  const [plain, same] = [oneOf(PLAIN, random), oneOf(['', 'same'], random)]
  const [prefix, created] = [oneOf(PREFIXES, random), oneOf(SESSIONS.slice(1), random)]
  const acquire = put((known) => `acquire=${session(known)}`)
  return oneOf<KeyCall>(
    [
      { ...put(() => ''), sets: [key] },
      { ...put((known) => `cas=${index(known)}`), sets: [key] },
      acquire,
      acquire,
      acquire,
      put((known) => `release=${session(known)}`),
      { line: () => `PUT /v1/kv/${plain}?flags=${flags}`, body: () => same },
      remove(() => (value < '0.3' ? `${prefix}?recurse` : key)),
      remove((known) => `${key}?cas=${index(known)}`),
      { line: () => 'PUT /v1/session/create', body: () => created },
      {
        line: (known) => `PUT /v1/session/${value < '0.6' ? 'destroy' : 'renew'}/${session(known)}`,
      },
      ...Array.from({ length: 4 }, () => txnOf([...WRITE_VERBS, ...READ_VERBS], random)),
    ],
    random,
  )
}

export function readOf(random: Random): KeyCall {
  const [key, prefix] = [oneOf([...LOCKED, ...PLAIN], random), oneOf(PREFIXES, random)]
  const lists = ['recurse', 'keys', 'keys&separator=/', 'keys&separator=b'].map(
    (query) => `kv/${prefix}?${query}`,
  )
  const path = oneOf([`kv/${key}`, `kv/${key}?raw`, ...lists, 'session/list'], random)
  const session = sessionOf(random)
  const read: KeyCall = { line: () => `GET /v1/${encodeURI(path)}` }
  const info: KeyCall = { line: (known) => `GET /v1/session/info/${session(known)}` }
  return oneOf([read, read, read, read, info, txnOf(READ_VERBS, random)], random)
}

/** The first session has the default lock delay, and is never among the chosen ones. */
export const FIRST_CALLS: readonly KeyCall[] = SESSIONS.map((body) => ({
  line: () => 'PUT /v1/session/create',
  body: () => body,
}))

function txnOf(verbs: readonly string[], random: Random): KeyCall {
  const operations = Array.from({ length: oneOf([1, 2, 2, 3], random) }, () => {
    const Verb = oneOf(verbs, random)
    const Key = oneOf(Verb === 'get-tree' ? PREFIXES.slice(1) : LOCKED, random)
    const Value = Buffer.from(String(random())).toString('base64')
    const [session, index] = [sessionOf(random), casOf(Key, random)]
    return { Verb, Key, Value, Flags: oneOf([0, 5], random), session, index }
  })
  // A key that is deleted and written again keeps its CreateIndex, so deletes come last.
  const isDelete = ({ Verb }: { Verb: string }): number => Number(Verb.startsWith('delete'))
  operations.sort((left, right) => isDelete(left) - isDelete(right))
  // Consul 1.7.3 can crash after a transaction that mixes delete-tree with other operations.
  const hasTree = verbs.includes('set') && random() < 0.1
  if (hasTree) {
    const KV = { Verb: 'delete-tree', Key: oneOf(PREFIXES, random) }
    return { line: () => 'PUT /v1/txn', body: () => [{ KV }] }
  }
  return {
    line: () => 'PUT /v1/txn',
    body: (known) =>
      operations.map(({ session, index, ...fields }) => ({
        KV: { ...fields, Session: session(known), Index: index(known) },
      })),
    sets: operations.filter(({ Verb }) => Verb === 'set' || Verb === 'cas').map(({ Key }) => Key),
  }
}

function sessionOf(random: Random): (known: Known) => string {
  const back = 1 + Math.floor(random() * RECENT_SESSIONS)
  return ({ sessions }) => sessions.at(-back) ?? ''
}

function casOf(key: string, random: Random): (known: Known) => number {
  const given = oneOf([null, null, null, 0, 1], random)
  return (known) => given ?? known.indexOf(key)
}
