/**
 * HTTP requests to another node, with or without TLS.
 *
 * @module
 */

import { request as requestPlain, type ClientRequest, type RequestOptions } from 'node:http'
import { request as requestSecure } from 'node:https'
import { messageOf } from '@rollcall/runtime'
import { tlsReasonOf, tlsToNode, type NodeCertificate } from '../../security/index.ts'

/** The other node. */
export interface OtherNode {
  /** `host:port` */
  readonly address: string
  /** The certificate of this node. Without it, the request is plain HTTP. */
  readonly certificate?: NodeCertificate | undefined
}

/** Creates a request on a connection of its own. */
export function openRequest(
  { address, certificate }: OtherNode,
  path: string,
  options: Pick<RequestOptions, 'method' | 'headers' | 'signal'>,
): ClientRequest {
  const all = { ...options, agent: false }
  return certificate
    ? requestSecure(`https://${address}${path}`, { ...all, ...tlsToNode(certificate) })
    : requestPlain(`http://${address}${path}`, all)
}

/** Returns the reason of a failed request, with a remedy if there is one. */
export function requestFailureOf(error: unknown): string {
  return tlsReasonOf(error) ?? messageOf(error)
}
