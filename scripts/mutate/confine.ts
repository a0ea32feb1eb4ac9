/**
 * Keeps the TCP sockets of a process on certain addresses. A mutant may switch off a guard whose test
 * names a forbidden address, and the product would then really call it or listen on it.
 *
 * @module
 */

import { isIP, Server, Socket } from 'node:net'

/** Returns the host in the arguments of `connect` or `listen`. Node.js itself passes them as one array. */
function hostIn(args: readonly unknown[]): string | undefined {
  const [first, second] = args.flat()
  const host = typeof first === 'object' && first !== null && 'host' in first ? first.host : second
  return typeof host === 'string' ? host : undefined
}

const refusal = (address: string): Error =>
  Object.assign(new Error(`A test with mutants may not use ${address}.`), { code: 'EACCES' })

/** Lets a connection or listener fail unless its IP address is allowed. Disposing ends this. */
export function confine(isAllowed: (address: string) => boolean): Disposable {
  const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket
  const listen = Reflect.get(Server.prototype, 'listen') as (...args: unknown[]) => Server
  const isRefused = (host = ''): boolean => isIP(host) !== 0 && !isAllowed(host)
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    const host = hostIn(args)
    if (isRefused(host)) return this.destroy(refusal(host ?? ''))
    this.on('lookup', (_error, address) => isRefused(address) && this.destroy(refusal(address)))
    return connect.apply(this, args)
  }
  Server.prototype.listen = function (this: Server, ...args: unknown[]): Server {
    const host = hostIn(args)
    if (isRefused(host)) throw refusal(host ?? '')
    return listen.apply(this, args)
  }
  return {
    [Symbol.dispose]: () => {
      Socket.prototype.connect = connect
      Server.prototype.listen = listen
    },
  }
}
