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
    agreement: 'verified',
    description:
      'File with principals and their rights. Give all nodes the same file. The node reloads the file when it changes. A cluster needs `clusterSecret` too.',
    changing:
      'Callers that the file does not name are refused, unless they send the secret of `token`.',
  }),
  trustedProxies: list({
    agreement: 'should',
    maxItems: PROXIES_MAX,
    description:
      'Proxies whose `X-Forwarded-For` header is trusted to give the address of the client. The node uses that address to match the networks in the `access` file, in the audit log, and to tell Consul clients apart.',
    placeholder: 'NETWORK,…',
    form: `a list or a comma-separated string of at most ${PROXIES_MAX} IP addresses or networks such as 10.1.0.0/16`,
    changing: 'Every process at an added address can claim the rights of any network.',
  }),
  callNetworks: list({
    agreement: 'should',
    maxItems: NETWORKS_MAX,
    description:
      'Networks that the node may connect to when it checks persistent instances or calls Sentinel machines, in addition to the address from which their registration or heartbeat came. Use the same list on all nodes.',
    placeholder: 'NETWORK,…',
    form: `a list or a comma-separated string of at most ${NETWORKS_MAX} IP addresses or networks such as 10.1.0.0/16`,
    changing:
      'Whoever may register an instance can make the node connect to every port in an added network. Checks in a removed network fail.',
  }),
  tlsCert: optionalPath({
    agreement: 'must',
    comparesPresence: true,
    description:
      'PEM file with the certificate that the node presents to clients, and its chain. With this option, the node serves HTTPS at `http`. The node reloads the TLS files when they change. A cluster needs `clusterSecret` too.',
    changing: 'Clients have to use `https://`, unless `tlsAllowPlain` is set.',
  }),
  tlsKey: optionalPath({
    agreement: 'own',
    description: 'PEM file with the private key of `tlsCert`, without a passphrase.',
    defaultText: 'the file of `tlsCert`',
    changing: 'The key has to belong to the certificate.',
  }),
  tlsClientCa: optionalPath({
    agreement: 'must',
    comparesPresence: true,
    description:
      'PEM file with the CAs that the node trusts for client certificates, which identify principals in the `access` file. Clients without a certificate can still connect.',
    changing:
      'Each added CA can issue a certificate for any principal that is identified by a certificate.',
  }),
  tlsAllowPlain: toggle({
    agreement: 'should',
    default: false,
    description: 'Lets a node with `tlsCert` also serve plain HTTP, on the same port.',
    changing: 'When true, clients that use `http://` send their tokens in clear text.',
  }),
}

export const AUDIT_FIELDS = {
  auditLog: optionalPath({
    agreement: 'should',
    comparesPresence: true,
    description:
      'Destination of the audit log: a file, `stdout` or `off`. The log has a line for each change and each refusal. `limits.auditMaxBytes` limits the size of its files.',
    defaultText: '`audit.log` in the data directory if `access` is set, otherwise `off`',
    changing: 'The old files stay, and no longer count towards the limit.',
  }),
}
