/**
 * Requests that the routes of Sentinel's applications must reject. No rules are stored.
 *
 * @module
 */

import {
  badField,
  badFreshness,
  badKeeping,
  badLine as bad,
  badNumbers,
  badPages,
  type Row,
  type SoundCall,
} from './bad-common-rows.ts'

const APPS = '/registry/v1/sentinel/apps'
const RULES = `${APPS}/{app}/rules/{kind}`
const FLOW = `${APPS}/shop/rules/flow`
const path = { app: 'shop', kind: 'flow' }

/** A valid call for each operation, in an order in which they succeed. */
export const SENTINEL_SOUND: Readonly<Record<string, SoundCall>> = {
  [`GET ${APPS}`]: {},
  [`PUT ${RULES}`]: { path, body: { rules: [{ resource: 'a', count: 5 }] } },
  [`GET ${RULES}`]: { path },
  [`DELETE ${RULES}`]: { path },
  [`GET ${RULES}/history`]: { path },
  [`POST ${RULES}/rollback`]: { path, body: {} },
}

const badPlaces = (method: string, end = ''): Row[] => [
  bad('an unknown kind', `${method} ${APPS}/shop/rules/gateway${end}`),
  bad('a name that is not escaped', `${method} ${APPS}/a%20b/rules/flow${end}`),
]

export const SENTINEL_ROWS: Readonly<Record<string, readonly Row[]>> = {
  [`GET ${APPS}`]: badPages(`GET ${APPS}?`),
  [`PUT ${RULES}`]: [
    ...badPlaces('PUT'),
    ...badKeeping(),
    badField('body.rules[0].count', { rules: [{ resource: 'a', count: -1 }] }),
    { what: 'another revision', code: 'revision_conflict', body: { rules: [], ifRevision: 7 } },
  ],
  [`GET ${RULES}`]: [...badPlaces('GET'), ...badFreshness(`GET ${FLOW}`)],
  [`DELETE ${RULES}`]: [
    ...badPlaces('DELETE'),
    ...badKeeping(),
    ...badNumbers('ifRevision', `DELETE ${FLOW}?`),
    bad('another revision', `DELETE ${FLOW}?ifRevision=7`, 'revision_conflict'),
  ],
  [`GET ${RULES}/history`]: [
    ...badPlaces('GET', '/history'),
    ...badFreshness(`GET ${FLOW}/history`),
  ],
  [`POST ${RULES}/rollback`]: [
    ...badPlaces('POST', '/rollback'),
    ...badKeeping(),
    { what: 'no earlier version', code: 'key_not_found', body: {} },
    { what: 'an unknown version', code: 'key_not_found', body: { revision: 7 } },
  ],
}
