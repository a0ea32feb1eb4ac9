import { Type } from 'typebox'
import { EndedHolders, HeldKeyList, HolderKind, HolderList, SessionView } from '../keys/holder.ts'
import { Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { FRESHNESS, NamePrefix, PAGING } from './parameters.ts'
import type { Routes } from './route.ts'

const orIn = ['coordination', 'operator'] as const
const params = { id: Name }
const Owner = Type.String({
  minLength: 1,
  description:
    'The owner: either a principal, which includes all its subjects, or a single subject of an issuer.',
})
const example = { path: { id: '$SESSION' } }

export const HOLDER_ROUTES = {
  'GET /holders': {
    id: 'listHolders',
    summary: 'Leases and sessions with what they hold, by name, kind and id',
    needs: 'read keys',
    orIn,
    query: {
      name: NamePrefix,
      kind: Type.Optional(HolderKind),
      owner: Type.Optional(Owner),
      ...PAGING,
      ...FRESHNESS,
    },
    answers: { 200: HolderList },
    example: { query: 'kind=session' },
  },
  'DELETE /holders': {
    id: 'endHolders',
    summary: 'End up to 500 leases and sessions of one owner',
    description:
      'A caller without `write` in `operator` can end only its own leases and sessions. Without `kind`, the request ends both kinds.',
    needs: 'write keys',
    orIn,
    query: { owner: Owner, kind: Type.Optional(HolderKind) },
    answers: { 200: EndedHolders },
    example: { query: 'owner=payments&kind=session' },
  },
  'GET /held-keys': {
    id: 'listHeldKeys',
    summary: 'The keys that sessions hold, in byte order',
    needs: 'read keys',
    orIn,
    query: {
      prefix: Optional.String('Only keys that start with this prefix. Default: all keys.'),
      session: Optional.Like(Name, 'Only the keys of the session with this id.'),
      ...PAGING,
      ...FRESHNESS,
    },
    answers: { 200: HeldKeyList },
    example: { query: 'prefix=service/' },
  },
  'GET /sessions/{id}': {
    id: 'getSession',
    summary: 'One session',
    needs: 'read keys',
    orIn,
    params,
    query: FRESHNESS,
    answers: { 200: SessionView },
    errors: ['session_not_found'],
    example,
  },
  'DELETE /sessions/{id}': {
    id: 'endSession',
    summary: 'End a session, which loses its keys',
    description:
      "As with Consul's `session/destroy`, the session's keys are released or deleted, and cannot be acquired during its lock delay.",
    needs: 'write keys',
    orIn,
    params,
    answers: { 204: null },
    errors: ['session_not_found'],
    example,
  },
} satisfies Routes
