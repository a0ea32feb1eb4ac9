/**
 * How long the machines of Sentinel clients stay in the lists, and where the node reads the history
 * of their metrics (`sentinel.…`).
 *
 * @module
 */

import { closedObject, LIMITS } from '@rollcall/protocol'
import { limit, CENTURY_MS, optionalPath, optionalText } from '../field-notes.ts'

export const SentinelSchema = closedObject({
  unhealthyAfterMs: limit(60_000, {
    agreement: 'should',
    minimum: 30_000,
    maximum: LIMITS.ttlMaxMs,
    description:
      'Time without a heartbeat after which a machine is unhealthy. Clients send one every 5 or 10 seconds.',
    unit: 'milliseconds',
    raising: 'A machine that is gone stays healthy for longer.',
    lowering: 'A machine that pauses for a moment becomes unhealthy.',
  }),
  removeAfterMs: timer(
    'Time without a heartbeat after which a machine is removed. 0 disables the removal; any other value below 300,000 counts as 300,000.',
    'Machines that will not come back stay in the lists for longer.',
    'A machine that was off for a short time is missing until its next heartbeat.',
  ),
  hideAppAfterMs: timer(
    'If no machine of an application sends a heartbeat for this long, the field `shown` of the application becomes false, so that pages that read this field omit the application. 0 disables this; any other value below 60,000 counts as 60,000.',
    'Applications that are gone stay on those pages for longer.',
    'An application that was off for a short time is missing from those pages.',
  ),
  removeAppAfterMs: timer(
    'If no machine of an application sends a heartbeat for this long, the application is removed with all its machines. 0 disables the removal; any other value below 120,000 counts as 120,000.',
    'Applications that are gone stay in the lists for longer.',
    'An application that was off for a short time is missing until its next heartbeat.',
  ),
  store: optionalPath({
    agreement: 'should',
    comparesPresence: true,
    description:
      "Directory in which fetchers keep Sentinel's metrics, for charts that go back more than five minutes. The node only reads it.",
    flag: 'sentinelStore',
    placeholder: 'DIR',
    changing: 'Charts show only what the new directory has.',
  }),
  queryUrl: optionalText({
    agreement: 'should',
    comparesPresence: true,
    maxLength: 4_096,
    pattern: '^https?://[!-~]+$',
    description:
      "URL of the Prometheus-compatible store to which fetchers send Sentinel's metrics, without `/api/v1/query`. It replaces `sentinel.store`, and may contain `USER:PASSWORD@`.",
    flag: 'sentinelQuery',
    placeholder: 'URL',
    form: 'a URL that begins with http:// or https://',
    changing: 'Charts show only what the new store has.',
    secret: true,
  }),
  queryHeaders: optionalPath({
    agreement: 'own',
    description:
      'File with HTTP headers for requests to `sentinel.queryUrl`, one `Name: value` per line.',
    flag: 'sentinelQueryHeaders',
    changing: 'The node reads the file for each query, so a new token needs no restart.',
  }),
  queryCa: optionalPath({
    agreement: 'own',
    description: 'PEM file with the CAs that the node trusts for `sentinel.queryUrl`.',
    flag: 'sentinelQueryCa',
    defaultText: 'the CAs that Node.js trusts',
    changing: 'The node refuses a store with a certificate from any other CA.',
  }),
})

function timer(description: string, raising: string, lowering: string) {
  const about = { description, unit: 'milliseconds', raising, lowering }
  return limit(0, {
    agreement: 'should',
    minimum: 0,
    maximum: CENTURY_MS,
    ...about,
  })
}
