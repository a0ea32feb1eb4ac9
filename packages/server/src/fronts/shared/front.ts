/**
 * What the server gives to each front, besides the operations of a caller.
 *
 * @module
 */

import type { ClockAndLog, MemoryHolder, MemoryShare } from '@rollcall/runtime'
import type { FastifyInstance, FastifyPluginAsync } from 'fastify'
import type { Admit } from '../../http/callers/admission.ts'
import type { UnreadAnswers } from '../../http/connections/unread-answers.ts'
import type { Readiness } from '../../http/readiness.ts'
import type { Waiters } from '../../http/waiters.ts'
import type { Operations } from '../../operations/index.ts'
import type { Authorize, Caller, SignIn } from '../../security/index.ts'
import type { NodeMetrics } from '../../telemetry/index.ts'
import type { AnswerCache } from './answers/answer-cache.ts'
import type { ServiceBodies } from './answers/service-bodies.ts'
import type { PollWaits } from './poll-waits.ts'

export interface HttpLimits {
  readonly bodyMaxBytes: number
  readonly heartbeatsBodyMaxBytes: number
  readonly catalogBodyMaxBytes: number
  readonly restoreBodyMaxBytes: number
  readonly watcherQueueMaxChanges: number
  readonly watcherQueueMaxBytes: number
  readonly waitMaxMs: number
  readonly pageMax: number
  readonly connectionsMax: number
  readonly unreadMaxBytes: number
}

/** The parts that the node provides. */
export interface NodeParts extends ClockAndLog {
  readonly node: string
  readonly version: string
  /** The files below `/ui/`. Without the folder, those paths are not found. */
  readonly dashboardFolder?: URL
  readonly operationsOf: (caller: Caller) => Operations
  readonly authorize: Authorize
  readonly issuers?:
    | { readonly signIns: readonly SignIn[]; onChange(listener: () => void): void }
    | undefined
  readonly readiness: Readiness
  readonly waiters: Waiters
  readonly answers: AnswerCache
  readonly workingMemory: {
    readonly limitBytes: number
    add(part: 'changeFeeds', holder: MemoryHolder): void
    shareOf(part: 'unreadAnswers' | 'requestBodies' | 'grpcBuffers' | 'waiters'): MemoryShare
    capacityOf(part: 'grpcBuffers'): number
    addThread(bytesOf: () => number): void
  }
  readonly metrics: NodeMetrics
  readonly limits: HttpLimits
}

/** The parts that the server creates for all fronts. */
export interface SharedParts {
  readonly bodies: ServiceBodies
  readonly waits: PollWaits
  readonly unread: UnreadAnswers
  /** Returns the sentences of `explain` that only the model of another protocol knows. */
  readonly explainMore: (
    operations: Operations,
    query: { env: string; service: string; zone?: string; id?: string },
  ) => string
}

export type FrontOptions = NodeParts & SharedParts & { readonly admit: Admit }

/** A front, or a part of one. Its hooks and parsers apply only to its own routes. */
export type Routes = FastifyPluginAsync<FrontOptions>

/** Returns a front whose paths all start with `prefix`. */
export function below<Options extends object = FrontOptions>(
  prefix: string,
  addRoutes: (api: FastifyInstance, options: Options) => void | Promise<void>,
): FastifyPluginAsync<Options> {
  return async (app, options) => app.register(async (api) => addRoutes(api, options), { prefix })
}
