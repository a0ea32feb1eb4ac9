/**
 * Loaded into each compared node, so that no example call makes the node contact a server that the
 * comparison did not start. Without it, a registration with a missing `ip` could name any port of
 * this machine, and one with a host name would reach the name servers of the machine.
 *
 * @module
 */

import dns from 'node:dns/promises'
import { syncBuiltinESMExports } from 'node:module'
import { isIP, Socket } from 'node:net'

const allowed = new Set(process.env.COMPARISON_REACHABLE?.split(','))
// oxlint-disable-next-line typescript/unbound-method -- It is called with its socket below.
const connect = Socket.prototype.connect

const failure = (code, target) => Object.assign(new Error(`${code} ${target}`), { code })

Socket.prototype.connect = function (...args) {
  // `net.connect` passes its normalized arguments as one array.
  const [first, second] = args.flat()
  const { host, port, path } = typeof first === 'object' ? first : { port: first, host: second }
  const target = `${host}:${port}`
  // The lock of the data folder is a Unix socket.
  if (path || allowed.has(target)) return connect.apply(this, args)
  this.connecting = true
  process.nextTick(() => this.destroy(failure('ECONNREFUSED', target)))
  return this
}

const lookup = dns.lookup
dns.lookup = (name, options) =>
  isIP(name) ? lookup(name, options) : Promise.reject(failure('ENOTFOUND', name))
syncBuiltinESMExports()
