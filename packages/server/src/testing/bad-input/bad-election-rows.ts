/**
 * Requests that the routes of elections must reject, besides the common ones. The test replaces the
 * lease and the token of valid calls with real ones.
 *
 * @module
 */

import {
  badField,
  badFreshness,
  badKeeping,
  badLine,
  badNumbers,
  badPages,
  badWaiting,
  type Row,
} from './bad-common-rows.ts'

const BASE = '/registry/v1/elections'
const ELECTION = `${BASE}/{name}`
const AT = `${BASE}/job`
const V = 'dg=='

const tooLong = (body: object): Row => ({
  what: 'a candidate of 513 bytes',
  code: 'limit_exceeded',
  body: { ...body, candidate: 'c'.repeat(513) },
})

const unknownToken = (body: object): Row => ({
  what: 'an unknown token',
  code: 'not_holder',
  body: { candidate: 'a', token: 7, ...body },
})

export const ELECTION_ROWS: Readonly<Record<string, readonly Row[]>> = {
  [`POST ${ELECTION}/campaign`]: [
    ...badKeeping(),
    ...badWaiting(`POST ${AT}/campaign?`),
    badField('body', { candidate: 'a' }),
    badField('body', { lease: 7 }),
    badField('body.candidate', { candidate: '', lease: 7 }),
    badField('body.lease', { candidate: 'a', lease: 0 }),
    badField('body.valueBase64', { candidate: 'a', lease: 7, valueBase64: '????' }),
    { what: 'an unknown lease', code: 'lease_lost', body: { candidate: 'a', lease: 7 } },
    tooLong({ lease: 7 }),
  ],
  [`POST ${ELECTION}/proclaim`]: [
    ...badKeeping(),
    badField('body', { candidate: 'a', token: 7 }),
    badField('body.token', { candidate: 'a', token: -1, valueBase64: V }),
    badField('body.valueBase64', { candidate: 'a', token: 7, valueBase64: 'dg' }),
    unknownToken({ valueBase64: V }),
    tooLong({ token: 7, valueBase64: V }),
  ],
  [`POST ${ELECTION}/resign`]: [
    ...badKeeping(),
    badField('body', { candidate: 'a' }),
    badField('body.token', { candidate: 'a', token: -1 }),
    unknownToken({}),
    tooLong({ token: 7 }),
  ],
  [`GET ${ELECTION}`]: [
    ...badFreshness(`GET ${AT}`),
    ...badNumbers('after', `GET ${AT}?wait=1s&`),
    ...badWaiting(`GET ${AT}?`),
  ],
  [`GET ${BASE}`]: [
    ...badPages(`GET ${BASE}?`),
    badLine('a cursor of another prefix', `GET ${BASE}?prefix=b&cursor=YQ`),
    ...badFreshness(`GET ${BASE}`),
  ],
}
