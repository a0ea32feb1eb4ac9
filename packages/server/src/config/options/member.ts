/**
 * The options of a cluster whose nodes run their own etcd members.
 *
 * @module
 */

import { limit, list, optionalPath, optionalText } from '../field-notes.ts'
import { PEER_ADDRESS_FORM } from '../listen-address.ts'

const JOIN_MAX = 64
const GIB = 1_024 ** 3

export const MEMBER_FIELDS = {
  raft: optionalText({
    agreement: 'own',
    description:
      'Address at which the etcd member of this node communicates with the members of other nodes. With this option, the node runs an etcd member and stores the catalog in it, so that several nodes share one catalog. Set it on three or five nodes; further nodes only need `join`.',
    placeholder: 'HOST:PORT',
    form: PEER_ADDRESS_FORM,
    changing:
      'The node tells the other members its new address when it starts. A node that has stored its catalog in a member does not start without this option.',
  }),
  join: list({
    agreement: 'own',
    maxItems: JOIN_MAX,
    description:
      'Addresses (`http`) of the nodes of the cluster. The node shares their instances and their catalog, and remembers the other nodes for its next start. If the list includes the node itself, the listed nodes create a new catalog once all of them have reported that they have none. A node without `raft` reaches the catalog through the other nodes.',
    placeholder: 'HOST:PORT,…',
    form: `a list or a comma-separated string of at most ${JOIN_MAX} addresses, each ${PEER_ADDRESS_FORM}`,
    changing:
      'The list matters only until the node has joined, and when all nodes have new addresses.',
  }),
  etcdBin: optionalPath({
    agreement: 'own',
    description:
      'The `etcd` executable that a node with `raft` runs. It must be version 3.4 or later. Without this option, a new member uses the etcd of the package `rollcall-server`, unless its cluster runs another release of etcd. An existing member keeps its etcd.',
    defaultText: 'the etcd of the package, or `etcd` in the `PATH`',
    changing: 'Upgrade one node at a time, and by one minor version.',
  }),
  etcdQuotaBytes: limit(8 * GIB, {
    agreement: 'should',
    minimum: GIB / 4,
    maximum: 64 * GIB,
    description:
      'Maximum size of the etcd database on a node with `raft`. Use the same value on all nodes. When one member exceeds it, the catalog rejects writes, except deletes.',
    placeholder: 'BYTES',
    unit: 'bytes',
    raising:
      'etcd needs more disk and memory, and its start and its defragmentation take longer. More content fits only if the nodes have the memory for it.',
    lowering:
      'Less content fits, and a burst of writes can fill the remaining space before the node has compacted the database.',
  }),
}
