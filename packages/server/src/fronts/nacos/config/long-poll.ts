/**
 * The long poll of version 1: a client sends the MD5 of each configuration that it holds, and gets
 * the names of those that differ.
 *
 * @module
 */

import { unescape } from 'node:querystring'
import { invalidArgument } from '@rollcall/protocol'
import { allOf, stepwise } from '@rollcall/runtime'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { watchersFor } from '../../../http/waiters.ts'
import { waitingOf } from '../../../http/waiting.ts'
import type { Catalog } from '../../../operations/index.ts'
import type { FrontOptions } from '../../shared/front.ts'
import { Parameters } from '../parameters.ts'
import { namedLookUps } from '../consumers.ts'
import { checkListeners, copiesOf, isStale, type Copy, type SentCopy } from './copies.ts'

const FIELD = 'Listening-Configs'
const WORD = '\u0002'
const LINE = '\u0001'
/** How long before the client's timeout the poll ends, so that the answer arrives in time. */
const EARLY_MS = 500
/**
 * The delay before reporting an MD5 that matches no known version. A client that hashes an encoding
 * other than UTF-8 never gets the right MD5, and polls again at once.
 */
const UNKNOWN_WAIT_MS = 1_000

/** Returns the body of the answer. Throws `invalid_argument`, `limit_exceeded` or `too_many_watchers`. */
export async function pollConfigs(
  reply: FastifyReply,
  { clock, limits, log, waits }: FrontOptions,
): Promise<string> {
  const { operations, headers } = reply.request
  const { catalog } = operations
  const sent = sentCopiesIn(new Parameters(reply.request).required(FIELD))
  const copies = await stepwise(clock, copiesOf(operations, sent, log))
  const consumer = { tenant: copies[0]?.name.tenant ?? '' }
  const byKey = new Map(copies.map((copy) => [copy.key, copy]))
  const isCurrent = (key: string): boolean => byKey.get(key)?.state() === 'current'
  using _ = namedLookUps(operations, headers, consumer).watch({
    keys: [...byKey.keys()],
    isCurrent,
  })
  const changed = copies.filter(isStale)
  if (changed.some(({ state }) => state() === 'older')) return namesText(changed)
  const longestMs = changed.length > 0 ? UNKNOWN_WAIT_MS : limits.waitMaxMs
  const waitMs = Math.min(waitMsOf(headers), longestMs)
  const news = await waits.wait<ReadonlySet<Copy>>(
    waitingOf(reply),
    { waitMs, watchers: watchersFor('keys', copies.length), subjects: copies.length },
    (tell) => listen(catalog, copies, tell),
  )
  return namesText([...new Set([...changed, ...(news ?? [])])])
}

/**
 * Calls `tell` whenever a copy becomes stale. Each call passes the same set, which grows until the
 * wait ends, so the answer also names the copies that changed after the first call.
 */
function listen(
  { kv, keyTexts }: Catalog,
  copies: readonly Copy[],
  tell: (changed: ReadonlySet<Copy>) => void,
): () => void {
  const changed = new Set<Copy>()
  const ends = copies.map((copy) =>
    keyTexts.subscribe(copy.key, () => {
      if (copy.md5 !== (keyTexts.get(copy.key)?.md5 ?? '')) tell(changed.add(copy))
    }),
  )
  // After any answer the client polls again at once, and that poll compares all its copies.
  const answerNow = (): void => tell(changed)
  ends.push(kv.onRestart(answerNow))
  if (copies.some(({ state }) => state() === 'undecided'))
    ends.push(keyTexts.onConfirmed(answerNow))
  return allOf(...ends)
}

/**
 * Parses the client's copies. Each line has the dataId, the group, the MD5 and optionally the
 * tenant. Like Nacos, this also accepts a field that is URL-encoded twice.
 */
function sentCopiesIn(field: string): SentCopy[] {
  const text = field.includes(WORD) ? field : unescape(field)
  const lines = text.split(LINE).filter((line) => line.trim() !== '')
  checkListeners(lines.length)
  return lines.map((line) => {
    const [dataId = '', group = '', md5, tenant = '', more] = line.split(WORD, 5)
    if (md5 !== undefined && more === undefined) return { name: { tenant, group, dataId }, md5 }
    const message = `${FIELD} must have dataId%02group%02md5%01 or dataId%02group%02md5%02tenant%01 for each configuration.`
    throw invalidArgument(message, { field: FIELD })
  })
}

/**
 * Returns how long the poll may wait. A client that has just added a listener asks for an immediate
 * answer.
 */
function waitMsOf(headers: FastifyRequest['headers']): number {
  if (headers['long-pulling-timeout-no-hangup'] === 'true') return 0
  const timeoutMs = Number(headers['long-pulling-timeout'])
  return timeoutMs > 0 ? Math.floor(Math.max(timeoutMs - EARLY_MS, timeoutMs / 2)) : 0
}

function namesText(copies: readonly Copy[]): string {
  const lines = copies.map(({ name: { dataId, group, tenant } }) =>
    [dataId, group, ...(tenant === '' ? [] : [tenant])].join(WORD),
  )
  return encodeURIComponent(lines.map((line) => line + LINE).join(''))
}
