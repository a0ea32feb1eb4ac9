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
} from './bad-common-rows.ts'

const APPS = '/registry/v1/sentinel/apps'
const RULES = `${APPS}/{app}/rules/{kind}`
const FLOW = `${APPS}/shop/rules/flow`

const badPlaces = (method: string, end = ''): Row[] => [
  bad('an unknown kind', `${method} ${APPS}/shop/rules/flows${end}`),
  bad('a name that is not escaped', `${method} ${APPS}/a%20b/rules/flow${end}`),
]

const badTraffic = (end: string, limitMax: number): Row[] => [
  bad('a name that is not escaped', `GET ${APPS}/a%20b/${end}`),
  bad('a long search', `GET ${APPS}/shop/${end}?search=${'x'.repeat(1_025)}`),
  ...['0', '1.5', ''].map((n) => bad(`limit "${n}"`, `GET ${APPS}/shop/${end}?limit=${n}`)),
  bad('a great limit', `GET ${APPS}/shop/${end}?limit=${limitMax + 1}`, 'limit_exceeded'),
]

export const SENTINEL_ROWS: Readonly<Record<string, readonly Row[]>> = {
  [`GET ${APPS}`]: badPages(`GET ${APPS}?`),
  [`GET ${APPS}/{app}/resources`]: badTraffic('resources', 10_000),
  [`GET ${APPS}/{app}/activity`]: [
    ...badTraffic('activity', 10_000),
    ...['view=graph', 'sort=qps', 'order=up', 'machine='].map((query) =>
      bad(query, `GET ${APPS}/shop/activity?${query}`),
    ),
  ],
  [`GET ${APPS}/{app}/metrics`]: badTraffic('metrics', 200),
  [`GET ${APPS}/{app}`]: [
    bad('a name that is not escaped', `GET ${APPS}/a%20b`),
    ...badFreshness(`GET ${APPS}/shop`),
  ],
  [`POST ${APPS}/{app}/adopt`]: [
    bad('a name that is not escaped', `POST ${APPS}/a%20b/adopt`),
    { what: 'an unknown kind', code: 'invalid_argument', body: { kinds: ['flows'] } },
    { what: 'an unknown machine', code: 'instance_not_found', body: { machine: '127.0.0.1:1' } },
  ],
  [`DELETE ${APPS}/{app}/machines/{machine}`]: [
    bad('a name that is not escaped', `DELETE ${APPS}/a%20b/machines/10.0.0.7:8719`),
  ],
  [`DELETE ${APPS}/{app}/unhealthy-machines`]: [
    bad('a name that is not escaped', `DELETE ${APPS}/a%20b/unhealthy-machines`),
  ],
  [`GET ${RULES}/held`]: [bad('an unknown kind', `GET ${APPS}/shop/rules/flows/held`)],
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
