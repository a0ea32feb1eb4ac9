/**
 * Parses the listening sockets in `/proc/net/tcp` and `/proc/net/tcp6`.
 *
 * The kernel prints an address as 32-bit words in the byte order of the machine, so 127.0.0.1 is
 * `0100007F` on most machines. The port is a hexadecimal number.
 *
 * @module
 */

/** A TCP socket that waits for connections. */
export interface Listener {
  /** The bound address; `0.0.0.0` or `::` for all addresses. IPv6 is in its shortest form. */
  readonly address: string
  readonly port: number
  /** Identifies the socket in the links of `/proc/<pid>/fd`. */
  readonly inode: string
}

/** The byte order of the machine, as in `os.endianness()`. */
export type Endianness = 'LE' | 'BE'

// sl, local address:port, remote address:port, state (0A is LISTEN), queues, timer,
// retransmits, uid, timeout, inode; the rest differs between kernels.
const LISTENING =
  /^\s*\d+:\s([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4})\s\S+\s0A\s\S+\s\S+\s\S+\s+\d+\s+\d+\s+(\d+)/

/** Returns the listening sockets in the order of the text. Skips lines with another format. */
export function parseListeners(text: string, endianness: Endianness = 'LE'): Listener[] {
  const listeners: Listener[] = []
  for (const line of text.split('\n')) {
    const [, address, port, inode] = LISTENING.exec(line) ?? []
    if (address === undefined || port === undefined || inode === undefined) continue
    // A socket without an inode no longer belongs to a process.
    if (inode === '0') continue
    listeners.push({
      address: decodeAddress(address, endianness),
      port: Number.parseInt(port, 16),
      inode,
    })
  }
  return listeners
}

/**
 * Converts 8 (IPv4) or 32 (IPv6) hexadecimal digits to an address. Returns an IPv4-mapped IPv6
 * address (`::ffff:a.b.c.d`), which Java programs often bind, as IPv4.
 */
export function decodeAddress(hex: string, endianness: Endianness = 'LE'): string {
  const bytes = Buffer.from(hex, 'hex')
  if (endianness === 'LE') bytes.swap32()
  if (bytes.length === 4) return bytes.join('.')
  if (isMapped(bytes)) return bytes.subarray(12).join('.')
  const groups = Array.from({ length: 8 }, (_, at) => bytes.readUInt16BE(at * 2).toString(16))
  // `URL` formats its host according to RFC 5952.
  return new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1)
}

function isMapped(bytes: Buffer): boolean {
  return bytes.readUInt16BE(10) === 0xffff && bytes.subarray(0, 10).every((byte) => byte === 0)
}
