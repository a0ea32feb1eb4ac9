/**
 * The options of security: who a caller is and what it may do, TLS, the audit log, and the addresses
 * that a node may call.
 *
 * @module
 */

import { list, optionalPath, toggle } from '../field-notes.ts'

const NETWORKS_MAX = 256

const PROXIES_MAX = 256

export const ACCESS_FIELDS = {
  access: optionalPath({
    description:
      'File with principals and their rights, the same on all nodes. The node reads it again when it changes. A cluster needs `clusterSecret` too.',
    changing: 'Callers that the file does not name are refused, except those with `token`.',
  }),
  trustedProxies: list({
    maxItems: PROXIES_MAX,
    description:
      'Proxies whose `X-Forwarded-For` header gives the address of a client, for the networks of `access`, for the audit log and to tell clients of Consul apart.',
    placeholder: 'NETWORK,…',
    form: `a list, or a text separated by commas, of at most ${PROXIES_MAX} IP addresses or networks such as 10.1.0.0/16`,
    changing: 'Every process at an added address can claim the rights of any network.',
  }),
  callNetworks: list({
    maxItems: NETWORKS_MAX,
    description:
      'Networks in which the node runs the checks of persistent instances and calls the machines of Sentinel, besides the address from which their registration or heartbeat came. Give all nodes the same.',
    placeholder: 'NETWORK,…',
    form: `a list, or a text separated by commas, of at most ${NETWORKS_MAX} IP addresses or networks such as 10.1.0.0/16`,
    changing:
      'Whoever may register an instance can make the node connect to every port in an added network. Checks in a removed network fail.',
  }),
  tlsCert: optionalPath({
    description:
      'File with the certificate that the node shows to clients, and its chain, as PEM. With it, the node serves HTTPS at `http`. It reads the files of TLS again when they change. A cluster needs `clusterSecret` too.',
    changing: 'Clients have to use `https://`, unless `tlsAllowPlain` is set.',
  }),
  tlsKey: optionalPath({
    description: 'File with the private key of `tlsCert`, as PEM without a passphrase.',
    defaultText: 'the file of `tlsCert`',
    changing: 'The key has to belong to the certificate.',
  }),
  tlsClientCa: optionalPath({
    description:
      'File with the authorities whose client certificates identify principals of `access`, as PEM. Clients without a certificate can still connect.',
    changing: 'Each added authority can issue a certificate for every principal that has one.',
  }),
  tlsAllowPlain: toggle({
    default: false,
    description: 'Lets a node with `tlsCert` also serve plain HTTP, on the same port.',
    changing: 'When true, clients that use `http://` send their tokens in clear text.',
  }),
}

export const AUDIT_FIELDS = {
  auditLog: optionalPath({
    description:
      'File that gets a line for each change and each refusal, or `stdout`, or `off`. `limits.auditMaxBytes` limits the size.',
    defaultText: '`audit.log` in the data directory if `access` is set, otherwise `off`',
    changing: 'The old files stay, and no longer count towards the limit.',
  }),
}
