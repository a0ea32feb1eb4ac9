/**
 * Lists of locks and elections, by the prefix of their name, page by page.
 *
 * @module
 */

import { Type } from 'typebox'
import type { Queues, QueueSummary } from '../../operations/index.ts'
import { nextOf, pageOf, PAGING, type PageQuery } from './cursors.ts'

/** The query parameters of a list. */
export const QUEUE_PAGES = {
  prefix: Type.Optional(Type.String({ description: 'Only names that start with this text.' })),
  ...PAGING,
}

export interface QueuePageQuery extends PageQuery {
  readonly prefix?: string | undefined
}

export interface QueuePage {
  readonly queues: readonly QueueSummary[]
  /** The cursor of the following page; null after the last. */
  readonly next: string | null
}

/** Returns one page. Throws `invalid_argument`, `limit_exceeded`. */
export function queuePageOf(queues: Queues, query: QueuePageQuery, pageMax: number): QueuePage {
  const { prefix: namePrefix = '' } = query
  const list = ['queues', namePrefix]
  const page = queues.list({ namePrefix, ...pageOf(query, list, pageMax) })
  const last = page.more ? page.queues.at(-1)?.name : undefined
  return { queues: page.queues, next: nextOf(last, list) }
}
