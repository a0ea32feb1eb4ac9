import type { IncomingMessage } from 'node:http'

/** Long enough for every real client, short enough for a log line. */
const CLIENT_MAX_LENGTH = 200

/** The log fields that identify the sender of a request. */
export interface Requester {
  /** IP address; undefined once the connection is closed. */
  readonly from: string | undefined
  /** The `User-Agent`, which the client can choose freely. */
  readonly client: string | undefined
}

/** The parts of a request that identify its sender. */
export interface RequestOrigin extends Pick<IncomingMessage, 'headers'> {
  readonly socket: { readonly remoteAddress?: string | undefined }
}

/** Returns the sender of a request, without anything that could contain a token. */
export function requesterOf({ socket, headers }: RequestOrigin): Requester {
  // Control characters could manipulate the terminal that shows the log.
  const client = headers['user-agent']?.replaceAll(/\p{C}/gu, '').trim().slice(0, CLIENT_MAX_LENGTH)
  return { from: socket.remoteAddress, client: client === '' ? undefined : client }
}
