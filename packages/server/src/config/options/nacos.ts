/**
 * The options of the Nacos front.
 *
 * @module
 */

import { Type } from 'typebox'
import { notes } from '../field-notes.ts'
import { LISTEN_ADDRESS_FORM } from '../listen-address.ts'

export const NACOS_FIELDS = {
  nacosGrpc: Type.Optional(
    Type.String({
      ...notes({
        description:
          'Address at which this node serves the gRPC clients of Nacos. They expect its port 1000 above that of `http`. Any address other than loopback needs `token`, `access` or `insecure`.',
        placeholder: 'HOST:PORT',
        form: LISTEN_ADDRESS_FORM,
        defaultText: 'none',
        changing:
          'Clients of Nacos 2 and later cannot connect unless the port is 1000 above the one that they are given.',
      }),
    }),
  ),
}
