import { Type } from 'typebox'
import {
  GrantAnswer,
  GrantBody,
  KeepAliveAnswer,
  KeepAliveBody,
  LeaseList,
  LeaseView,
  RenewedLease,
} from '../keys/lease.ts'
import { LEASE_ID_PATTERN } from '../names.ts'
import { Optional } from '../schemas.ts'
import { FRESHNESS, NamePrefix, PAGING } from './parameters.ts'
import type { Routes } from './route.ts'

const orIn = ['coordination', 'operator'] as const
const params = { id: Type.String({ pattern: LEASE_ID_PATTERN, description: 'A whole number.' }) }
const example = { path: { id: '$LEASE' } }

export const LEASE_ROUTES = {
  'POST /leases': {
    id: 'grantLease',
    summary: 'Grant a lease',
    needs: 'write keys',
    orIn,
    isKeyed: true,
    body: GrantBody,
    answers: { 201: GrantAnswer },
    example: { body: { ttlMs: 30_000, name: 'jobs/nightly' }, gives: { LEASE: 'id' } },
  },
  'POST /leases/{id}/keepalive': {
    id: 'keepLeaseAlive',
    summary: 'Keep a lease alive for another ttl',
    needs: 'write keys',
    orIn,
    params,
    answers: { 200: RenewedLease },
    errors: ['lease_not_found'],
    example,
  },
  'POST /leases/keepalive': {
    id: 'keepLeasesAlive',
    summary: 'Keep up to 10,000 leases alive at once',
    needs: 'write keys',
    orIn,
    body: KeepAliveBody,
    answers: { 200: KeepAliveAnswer },
    example: { body: { ids: [7001, 7002] } },
  },
  'GET /leases/{id}': {
    id: 'getLease',
    summary: 'One lease, with its keys',
    needs: 'read keys',
    orIn,
    params,
    query: FRESHNESS,
    answers: { 200: LeaseView },
    errors: ['lease_not_found'],
    example,
  },
  'GET /leases': {
    id: 'listLeases',
    summary: 'Leases, by name and id',
    needs: 'read keys',
    orIn,
    query: {
      name: NamePrefix,
      limit: PAGING.limit,
      cursor: Optional.String({ minLength: 1, maxLength: 1_024 }),
      ...FRESHNESS,
    },
    answers: { 200: LeaseList },
    example: { query: 'name=jobs/' },
  },
  'DELETE /leases/{id}': {
    id: 'revokeLease',
    summary: 'Revoke a lease and delete its keys',
    needs: 'write keys',
    orIn,
    params,
    answers: { 204: null },
    errors: ['lease_not_found'],
    example,
  },
} satisfies Routes
