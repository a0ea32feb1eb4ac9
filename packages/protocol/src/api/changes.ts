import { CHANGE_KINDS } from '../changes/change-kinds.ts'
import { ChangeList } from '../changes/change.ts'
import { LIMITS } from '../limits.ts'
import { Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { PAGING } from './parameters.ts'
import type { Routes } from './route.ts'

/** The end of the year 9999, after which ISO 8601 needs more digits. */
const TIME_MAX_MS = 253_402_300_799_999

const text = (maxLength: number, description: string) =>
  Optional.String({ minLength: 1, maxLength, description })
const time = (description: string) =>
  Optional.Integer({ minimum: 0, maximum: TIME_MAX_MS, description })

export const CHANGE_ROUTES = {
  'GET /changes': {
    id: 'listChanges',
    summary: 'What has changed: deployments, failures, drains, keys, rules and resources',
    description:
      'One action is one row, and the caller gets the rows whose subject it may read. Send at most one of `service`, `machine`, `key` and `prefix`. Without a majority, the answer lacks only resources, and says so. See [the list of changes](changes.md).',
    needs: 'read services',
    orIn: ['keys', 'namespaces', 'sentinel'],
    query: {
      since: time(
        'The start of the period, in epoch milliseconds. Default: an hour before its end.',
      ),
      until: time('The end of the period. Default: now.'),
      kind: Optional.Enum([...CHANGE_KINDS], {
        description: 'Only rows of this kind. Default: all except `lease`.',
      }),
      person: text(512, 'Only rows with this text in the principal, user or subject.'),
      service: Optional.Like(
        Name,
        'Only this service, its machines, the services that it uses, and keys with their names.',
      ),
      env: Optional.Like(
        Name,
        "Only services of this env. Default: all envs, or with `service` the node's env.",
      ),
      machine: text(512, 'Only the machine with this hostname or address, and its instances.'),
      key: text(LIMITS.kvKeyMaxBytes, 'Only this key.'),
      prefix: text(LIMITS.kvKeyMaxBytes, 'Only keys that start with this text.'),
      ...PAGING,
    },
    answers: { 200: ChangeList },
    example: { query: 'service=web&limit=20' },
  },
} satisfies Routes
