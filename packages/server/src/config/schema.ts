/**
 * The schema of the configuration of a node. Parsing, `--help`, `config print` and
 * `docs/reference/config.md` are derived from it, so a new option is only a new property here.
 *
 * @module
 */

import { closedObject, LIMITS, NAME_PATTERN, durationMsOf } from '@rollcall/protocol'
import type { Static } from 'typebox'
import { choice, list, optionalText, PATH, text, toggle } from './field-notes.ts'
import {
  LISTEN_ADDRESS_FORM,
  PEER_ADDRESS_FORM,
  ORIGIN_FORM,
  type ListenAddress,
} from './listen-address.ts'
import { ACCESS_FIELDS, AUDIT_FIELDS } from './options/access.ts'
import { BACKUP_FIELDS } from './options/backup.ts'
import { DNS_FIELDS } from './options/dns.ts'
import { ETCD_FIELDS } from './options/etcd.ts'
import { LimitsSchema } from './options/limits.ts'
import { MachinesSchema } from './options/machines.ts'
import { MEMBER_FIELDS } from './options/member.ts'
import { SentinelSchema } from './options/sentinel.ts'
import { ZONE_FIELDS } from './options/zone.ts'

/** The storage engines of a catalog that belongs to one node. */
const ENGINES = ['lmdb', 'memory'] as const

const LOG_LEVELS = ['error', 'warn', 'info', 'debug'] as const

const NAME = {
  minLength: 1,
  maxLength: LIMITS.nameMaxLength,
  pattern: NAME_PATTERN,
  form: 'a name: 1 to 128 of A-Z a-z 0-9 . _ - : / without ".." or a slash in front',
}
/** The characters that are valid in a header and visible in a shell and in a file. */
const SECRET = {
  minLength: 1,
  maxLength: 1_024,
  pattern: '^[!-~]+$',
  placeholder: 'SECRET',
  form: '1 to 1024 visible ASCII characters without spaces, and not the mask ****',
  secret: true,
} as const

/** A few peers are enough; the node finds the other members through them. */
const PEERS_MAX = 64
/** Low, since each request of a browser is compared with every origin. */
const ORIGINS_MAX = 64

export const ConfigSchema = closedObject({
  id: text({
    agreement: 'own',
    ...NAME,
    description: 'Name of this node. It must be unique within the site.',
    placeholder: 'NAME',
    defaultText: 'the name of the machine',
    changing: 'The cluster treats a node with a new id as a new node.',
  }),
  http: text({
    agreement: 'own',
    default: '127.0.0.1:7070',
    description:
      'Address at which this node listens. With port 0 the node chooses a free port and prints it. On any address other than loopback, the node starts only with `token`, `access` or `insecure`. In a YAML file, an address in brackets needs quotes.',
    placeholder: 'HOST:PORT',
    form: LISTEN_ADDRESS_FORM,
    changing: 'Clients have to use the new address.',
  }),
  data: text({
    agreement: 'own',
    default: './.rollcall',
    ...PATH,
    description:
      'Directory for data that must survive a restart, relative to the working directory.',
    placeholder: 'DIR',
    changing: 'The node starts without data, unless you move the old directory.',
  }),
  env: text({
    agreement: 'must',
    default: 'default',
    ...NAME,
    description: 'Default environment for requests that omit `env`, such as `prod` or `staging`.',
    placeholder: 'ENV',
    changing:
      'Clients that omit `env` register and read in the new environment, and no longer see the old one.',
  }),
  zone: text({
    agreement: 'verified',
    default: 'default',
    ...NAME,
    description:
      'Site of this node. It is also the zone of instances that register without a zone.',
    placeholder: 'ZONE',
    changing:
      'New instances get the new zone. A registered instance keeps its zone, even if it registers again, until it is cancelled or expires.',
  }),
  peers: list({
    agreement: 'own',
    maxItems: PEERS_MAX,
    description:
      'Addresses (`http`) of other nodes. The node discovers the other members through them. Listing a node of another site links the two sites. The list may include the node itself, so that all nodes can use the same list. A node with peers first copies their instances, and starts alone when no peer has answered within 5 seconds.',
    placeholder: 'HOST:PORT,…',
    form: `a list or a comma-separated string of at most ${PEERS_MAX} addresses, each ${PEER_ADDRESS_FORM}`,
    changing:
      'The list only decides which nodes this node contacts when it starts. The node remembers the members that it has met until they leave or are removed.',
  }),
  ...ZONE_FIELDS,
  advertise: optionalText({
    agreement: 'own',
    description:
      'Address at which other nodes and clients reach this node, if it differs from `http`: behind a forwarded port, or when the node listens on all interfaces. A node that listens on all interfaces needs no `advertise` if exactly one entry of `join` matches it. An entry matches if it has the port of the node, and its host is the `id` of the node (with or without a domain) or an IP address of its machine.',
    placeholder: 'HOST:PORT',
    form: PEER_ADDRESS_FORM,
    defaultText: 'the matching entry of `join`, or else the address at which the node listens',
    changing: 'Other nodes use the new address once the node has started.',
  }),
  engine: choice(ENGINES, {
    agreement: 'verified',
    default: 'lmdb',
    description:
      'Storage of the catalog (keys, leases, namespaces): `lmdb` writes to the data directory, and acknowledged writes survive a crash of the machine; `memory` loses the catalog when the process exits.',
    placeholder: 'ENGINE',
    changing: 'The node uses the catalog of the new engine. The old catalog is not copied.',
  }),
  ...MEMBER_FIELDS,
  ...ETCD_FIELDS,
  rootName: text({
    agreement: 'must',
    default: 'root',
    minLength: 1,
    maxLength: 64,
    pattern: '^[a-z0-9-]+$',
    description:
      'Name of the root namespace. Paths of the native API omit it. lodastack clients append it to every namespace, and expect `loda`.',
    placeholder: 'NAME',
    form: '1 to 64 of a-z 0-9 -',
    changing: 'lodastack clients have to use the new name in every namespace.',
  }),
  clusterSecret: optionalText({
    agreement: 'verified',
    ...SECRET,
    description:
      'Secret with which nodes authenticate to each other. Use the same long random string on all nodes of a cluster. A node with `token` and `peers` does not start without it, and a node with `token` but without `clusterSecret` rejects all other nodes. Prefer the configuration file or an environment variable: a command line is visible to every user of the machine.',
    changing:
      'Nodes with the old secret and nodes with the new one reject each other, unless the old one is in `oldClusterSecret`.',
  }),
  oldClusterSecret: optionalText({
    agreement: 'own',
    ...SECRET,
    description:
      'The previous `clusterSecret`, which the node still accepts while the secret is changed. Restart the nodes one at a time, with the new secret in `clusterSecret` and the previous secret here. Then restart each node without this option.',
    changing: 'Without it, the node rejects nodes that have only the previous secret.',
  }),
  token: optionalText({
    agreement: 'should',
    comparesPresence: true,
    ...SECRET,
    description:
      'Secret that clients send as `Authorization: Bearer SECRET` on every route except `/healthz` and `/readyz`. Nodes do not use it: a cluster needs `clusterSecret` too. Prefer the configuration file or an environment variable: a command line is visible to every user of the machine.',
    changing: 'Clients that send the old secret are rejected with 401 `unauthenticated`.',
  }),
  ...ACCESS_FIELDS,
  origins: list({
    agreement: 'should',
    maxItems: ORIGINS_MAX,
    description:
      'Other origins from which browsers may use this node: the address of a reverse proxy, or of a site with pages that call the API. The node rejects browser requests from all other sites. Other clients do not need this option.',
    placeholder: 'URL,…',
    form: `a list or a comma-separated string of at most ${ORIGINS_MAX} origins, each ${ORIGIN_FORM}`,
    changing: 'Pages of an added site have all rights of the user who opens them.',
  }),
  insecure: toggle({
    agreement: 'own',
    default: false,
    description:
      'Allows the node to listen on an address other than loopback without `token` or `access`.',
    changing:
      'When true and neither `token` nor `access` is set, every client that reaches the address can change the registry. Any node can join the cluster, unless `clusterSecret` is set.',
  }),
  logLevel: choice(LOG_LEVELS, {
    agreement: 'own',
    default: 'info',
    description: 'Lowest level that is logged: `error`, `warn`, `info` or `debug`.',
    placeholder: 'LEVEL',
    changing: '`debug` slows down busy nodes; `error` hides problems that the node worked around.',
  }),
  stopDelay: text({
    agreement: 'own',
    default: '0s',
    pattern: '^(0|[0-9]{1,5}ms|[0-9]{1,3}s|[0-9]m)$',
    description:
      'How long the node keeps serving all requests after it receives the signal to stop. During this delay `/readyz` fails, so that load balancers can choose other nodes. A second signal ends the delay.',
    placeholder: 'DURATION',
    form: 'a whole number with a unit, such as 10s, of at most 99999ms, 999s or 9m',
    changing:
      'Shutdown takes up to 10 seconds longer than this delay. The service manager must wait that long before it kills the node.',
  }),
  ...AUDIT_FIELDS,
  ...BACKUP_FIELDS,
  ...DNS_FIELDS,
  nacosGrpc: optionalText({
    agreement: 'must',
    comparesPresence: true,
    description:
      'Address at which this node serves Nacos clients over gRPC. The clients expect this port to be the `http` port plus 1000. Any address other than loopback needs `token`, `access` or `insecure`.',
    placeholder: 'HOST:PORT',
    form: LISTEN_ADDRESS_FORM,
    changing:
      'Clients of Nacos 2 and later can connect only if this port is the port in their configuration plus 1000.',
  }),
  nacosUpdatesExpire: toggle({
    agreement: 'must',
    default: false,
    description:
      'Forgets the `enabled` of a Nacos update a minute after its instance has ended, as Nacos does. Without this option, a process that registers at the same address within two hours inherits it. Drains by `rollcall drain`, holds of machines and persistent instances are not affected.',
    changing:
      'When true, an instance that was disabled through Nacos gets traffic again if it returns after more than a minute, also after a crash or a network failure.',
  }),
  consulInt32Folder: optionalText({
    agreement: 'must',
    pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$',
    description:
      'Name of a virtual folder in which Consul clients can read all keys with 32-bit indexes, as Micronaut needs. With `int32`, a read of `int32/config/orders` returns the key `config/orders`. Use the same name on all nodes.',
    placeholder: 'NAME',
    form: 'a name such as int32: 1 to 64 of A-Z a-z 0-9 . _ - that starts with a letter or digit',
    changing:
      'Clients that read the old folder find no keys. If a real folder has the new name, `/v1/kv/NAME/` no longer reads or writes its keys.',
  }),
  machines: MachinesSchema,
  sentinel: SentinelSchema,
  limits: LimitsSchema,
})

/** The configuration with every value as in a file. */
export type Settings = Static<typeof ConfigSchema>

/** The configuration as the node uses it. Frozen; only `node.ts` reads it, and passes values to the other parts. */
export interface Config extends Frozen<Omit<Settings, 'http'>> {
  readonly http: ListenAddress
}

/**
 * Makes the options read-only. Lists are normalized and have no duplicates; for example, `origins`
 * has the form that browsers send.
 */
type Frozen<Options> = { readonly [Key in keyof Options]: Readonly<Options[Key]> }

/** Converts `stopDelay` to milliseconds. The value must have passed the schema. */
export function stopDelayMs({ stopDelay }: { readonly stopDelay: string }): number {
  return durationMsOf(stopDelay) ?? Number.NaN
}
