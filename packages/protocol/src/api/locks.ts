import {
  AcquireBody,
  CheckAnswer,
  CheckBody,
  HeldLock,
  LockList,
  LockView,
  QueuedLock,
  ReleaseBody,
} from '../coordination/lock.ts'
import { Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { FRESHNESS, QUEUE_LIST, waitFor } from './parameters.ts'
import type { Routes } from './route.ts'

const params = { name: Name }
const path = { name: 'reindex' }

export const LOCK_ROUTES = {
  'POST /locks/{name}/acquire': {
    id: 'acquireLock',
    summary: 'Acquire a lock, at once or when it is free',
    description: `If the lock does not become free within \`wait\`, the request returns \`lock_held\` and the owner leaves the queue. With \`queue=keep\`, the node answers 202 instead; repeat the request to wait again.
An owner that repeats the request with the same lease keeps its place and its token. With a different lease, it gets \`already_exists\`. \`not_holder\` means that the owner was removed from the queue while it waited.`,
    needs: 'write coordination',
    params,
    query: {
      wait: waitFor('the lock'),
      queue: Optional.Enum(
        ['keep'],
        'Stay in the queue if the lock does not become free within `wait`.',
      ),
    },
    body: AcquireBody,
    answers: { 200: HeldLock, 202: QueuedLock },
    errors: ['lock_held', 'lease_lost', 'already_exists', 'not_holder', 'too_many_watchers'],
    example: {
      path,
      query: 'wait=30s',
      body: { owner: 'worker-1', lease: '$LEASE' },
      gives: { TOKEN: 'token' },
    },
  },
  'GET /locks/{name}': {
    id: 'getLock',
    summary: 'The holder of a lock',
    needs: 'read coordination',
    params,
    query: FRESHNESS,
    answers: { 200: LockView },
    example: { path },
  },
  'GET /locks': {
    id: 'listLocks',
    summary: 'The locks that are held, by name',
    needs: 'read coordination',
    query: QUEUE_LIST,
    answers: { 200: LockList },
    example: { query: 'prefix=re' },
  },
  'POST /locks/{name}/check': {
    id: 'checkLock',
    summary: 'Whether a fencing token belongs to the current holder of a lock',
    description:
      'Use this route if the resource that the lock protects cannot compare tokens itself. The answer reflects the latest write on any node.',
    needs: 'read coordination',
    params,
    body: CheckBody,
    answers: { 200: CheckAnswer },
    example: { path, body: { token: '$TOKEN' } },
  },
  'POST /locks/{name}/release': {
    id: 'releaseLock',
    summary: 'Release a lock, or leave its queue',
    needs: 'write coordination',
    isKeyed: true,
    params,
    body: ReleaseBody,
    answers: { 204: null },
    errors: ['not_holder'],
    example: { path, body: { owner: 'worker-1', token: '$TOKEN' } },
  },
} satisfies Routes
