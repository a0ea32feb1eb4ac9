/**
 * Requests that the routes of locks must reject, besides the common ones. The test replaces the
 * lease and the token of valid calls with real ones.
 *
 * @module
 */

import {
  badField,
  badFreshness,
  badKeeping,
  badLine as bad,
  badPages,
  badWaiting,
  type Row,
} from './bad-common-rows.ts'

const BASE = '/registry/v1/locks'
const LOCK = `${BASE}/{name}`
const AT = `${BASE}/job`

const tooLong = (body: object): Row => ({
  what: 'an owner of 513 bytes',
  code: 'limit_exceeded',
  body: { ...body, owner: 'o'.repeat(513) },
})

export const LOCK_ROWS: Readonly<Record<string, readonly Row[]>> = {
  [`POST ${LOCK}/acquire`]: [
    ...badKeeping(),
    ...badWaiting(`POST ${AT}/acquire?`),
    ...['1', ''].map((queue) => bad(`queue "${queue}"`, `POST ${AT}/acquire?queue=${queue}`)),
    badField('body', { owner: 'a' }),
    badField('body', { lease: 7 }),
    badField('body.owner', { owner: '', lease: 7 }),
    badField('body.lease', { owner: 'a', lease: 0 }),
    badField('body.lease', { owner: 'a', lease: '7' }),
    { what: 'an unknown lease', code: 'lease_lost', body: { owner: 'a', lease: 7 } },
    tooLong({ lease: 7 }),
  ],
  [`POST ${LOCK}/release`]: [
    ...badKeeping(),
    badField('body', { owner: 'a' }),
    badField('body.token', { owner: 'a', token: -1 }),
    { what: 'an unknown token', code: 'not_holder', body: { owner: 'a', token: 7 } },
    tooLong({ token: 7 }),
  ],
  [`POST ${LOCK}/check`]: [badField('body', {}), badField('body.token', { token: 1.5 })],
  [`GET ${LOCK}`]: badFreshness(`GET ${AT}`),
  [`GET ${BASE}`]: [
    ...badPages(`GET ${BASE}?`),
    bad('a cursor of another prefix', `GET ${BASE}?prefix=b&cursor=YQ`),
    ...badFreshness(`GET ${BASE}`),
  ],
}
