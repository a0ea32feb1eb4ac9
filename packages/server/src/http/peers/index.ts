/**
 * Channels between the nodes of a cluster, which implement the port of the replication.
 *
 * @module
 */

export { NodeQuestions } from './node-questions.ts'
export {
  createPeerTransport,
  type PeerTransportOptions,
  type WsPeerTransport,
} from './ws-peer-transport.ts'
