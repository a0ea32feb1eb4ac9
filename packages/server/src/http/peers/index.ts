/**
 * Channels between the nodes of a cluster, which implement the port of the replication.
 *
 * @module
 */

export { NodeQuestions } from './node-questions.ts'
export { WsPeerTransport, type PeerTransportOptions } from './ws-peer-transport.ts'
