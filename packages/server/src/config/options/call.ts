/**
 * The option for the addresses that a node may call.
 *
 * @module
 */

import { Type } from 'typebox'
import { notes } from '../field-notes.ts'

const NETWORKS_MAX = 256

export const CALL_FIELDS = {
  callNetworks: Type.Array(Type.String(), {
    default: [],
    maxItems: NETWORKS_MAX,
    ...notes({
      description:
        'Networks in which the node runs the checks of persistent instances and calls the machines of Sentinel, besides the address from which their registration or heartbeat came. Give all nodes the same.',
      placeholder: 'NETWORK,…',
      form: `a list, or a text separated by commas, of at most ${NETWORKS_MAX} IP addresses or networks such as 10.1.0.0/16`,
      defaultText: 'none',
      changing:
        'Whoever may register an instance can make the node connect to every port in an added network. Checks in a removed network fail.',
    }),
  }),
}
