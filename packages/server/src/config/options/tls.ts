/**
 * The options of TLS with clients.
 *
 * @module
 */

import { Type } from 'typebox'
import { notes, path } from '../field-notes.ts'

export const TLS_FIELDS = {
  tlsCert: Type.Optional(
    path({
      description:
        'File with the certificate that the node shows to clients, and its chain, as PEM. With it, the node serves HTTPS at `http`. It reads the files of TLS again when they change. A cluster needs `clusterSecret` too.',
      placeholder: 'FILE',
      defaultText: 'none',
      changing: 'Clients have to use `https://`, unless `tlsAllowPlain` is set.',
    }),
  ),
  tlsKey: Type.Optional(
    path({
      description: 'File with the private key of `tlsCert`, as PEM without a passphrase.',
      placeholder: 'FILE',
      defaultText: 'the file of `tlsCert`',
      changing: 'The key has to belong to the certificate.',
    }),
  ),
  tlsClientCa: Type.Optional(
    path({
      description:
        'File with the authorities whose client certificates identify principals of `access`, as PEM. Clients without a certificate can still connect.',
      placeholder: 'FILE',
      defaultText: 'none',
      changing: 'Each added authority can issue a certificate for every principal that has one.',
    }),
  ),
  tlsAllowPlain: Type.Boolean({
    default: false,
    ...notes({
      description: 'Lets a node with `tlsCert` also serve plain HTTP, on the same port.',
      changing: 'When true, clients that use `http://` send their tokens in clear text.',
    }),
  }),
}
