import type { ClockAndLog } from '@rollcall/runtime'
import type { Readiness } from '../../http/readiness.ts'
import type { Waiters } from '../../http/waiters.ts'
import type { Authorize, SignIn } from '../../security/index.ts'
import type { AnswerCache } from '../shared/answers/answer-cache.ts'
import type { ServiceBodies } from '../shared/answers/service-bodies.ts'
import type { PollWaits } from '../shared/poll-waits.ts'

/** The parts of the node that the routes of the native API use besides the operations of a caller. */
export interface NativeOptions extends ClockAndLog {
  readonly node: string
  readonly version: string
  readonly answers: AnswerCache
  readonly bodies: ServiceBodies
  readonly readiness: Readiness
  readonly waiters: Waiters
  readonly waits: PollWaits
  readonly authorize: Authorize
  readonly issuers?: { readonly signIns: readonly SignIn[] } | undefined
  readonly limits: {
    readonly heartbeatsBodyMaxBytes: number
    readonly catalogBodyMaxBytes: number
    readonly restoreBodyMaxBytes: number
    readonly waitMaxMs: number
    readonly pageMax: number
  }
}
