import type { Clock } from '@rollcall/runtime'
import type { ConsulCalls } from '../../bridges/consul/index.ts'
import type { Readiness } from '../../http/readiness.ts'
import type { AnswerCache } from '../shared/answers/answer-cache.ts'
import type { PollWaits } from '../shared/poll-waits.ts'

/** What the route files of this front get from the server. */
export interface ConsulOptions {
  readonly consul: ConsulCalls
  readonly version: string
  readonly readiness: Readiness
  readonly answers: AnswerCache
  readonly waits: PollWaits
  readonly limits: { readonly catalogBodyMaxBytes: number; readonly waitMaxMs: number }
  readonly clock: Clock
}

/** A route whose path may end in the name of a key, session, service or node. */
export interface Named {
  readonly Params: { readonly '*'?: string }
}
