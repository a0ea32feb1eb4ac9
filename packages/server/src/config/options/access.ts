/**
 * The options that decide who a caller is, and what it may do.
 *
 * @module
 */

import { Type } from 'typebox'
import { notes, path } from '../field-notes.ts'

const PROXIES_MAX = 256

export const ACCESS_FIELDS = {
  access: Type.Optional(
    path({
      description:
        'File with principals and their rights, the same on all nodes. The node reads it again when it changes. A cluster needs `clusterSecret` too.',
      placeholder: 'FILE',
      defaultText: 'none',
      changing: 'Callers that the file does not name are refused, except those with `token`.',
    }),
  ),
  trustedProxies: Type.Array(Type.String(), {
    default: [],
    maxItems: PROXIES_MAX,
    ...notes({
      description:
        'Proxies whose `X-Forwarded-For` header gives the address of a client, for the networks of `access`, for the audit log and to tell clients of Consul apart.',
      placeholder: 'NETWORK,…',
      form: `a list, or a text separated by commas, of at most ${PROXIES_MAX} IP addresses or networks such as 10.1.0.0/16`,
      defaultText: 'none',
      changing: 'Every process at an added address can claim the rights of any network.',
    }),
  }),
}
