/**
 * BIND, unbound and dnsmasq of Debian, with the lines of the manual. Each listens on 127.0.0.1:53, and
 * sends all other names, also those of the root zone, to `UPSTREAM`.
 *
 * BIND and unbound validate with a trust anchor that nothing satisfies, and unbound and dnsmasq drop
 * private addresses. So a name resolves only if the manual has the exceptions for it.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Child } from '@rollcall/runtime/testing'
import type { Machine } from '../machine.ts'
import { debianPackage } from '../programs.ts'
import { inManual } from '../steps.ts'

export const UPSTREAM = '127.0.0.2'

const OF_BIND =
  'bind9-libs libfstrm0 libjemalloc2 liblmdb0 libmaxminddb0 libprotobuf-c1 libuv1 libnghttp2-14 libjson-c5'
/** The libraries of each package. */
const PACKAGES = {
  bind9: OF_BIND,
  'bind9-dnsutils': `${OF_BIND} libedit2`,
  unbound: 'libprotobuf-c1 libevent-2.1-7 libnghttp2-14 libpython3.11',
  'dnsmasq-base':
    'libnetfilter-conntrack3 libnfnetlink0 libnftables1 libnftnl11 libmnl0 libxtables12 libjansson4 libdbus-1-3',
}
const ROOT_HINTS = `. 3600 NS root.test.\nroot.test. 3600 A ${UPSTREAM}\n`
const DIGEST = '0'.repeat(64)

/** `folder` takes the files of the program. */
type Start = (machine: Machine, folder: string) => Promise<Child>

/** Returns the command that runs a program of a package with its libraries. */
export async function commandOf(name: keyof typeof PACKAGES, program: string): Promise<string[]> {
  const root = await debianPackage(name, PACKAGES[name].split(' '))
  const system = `${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`
  const libraries = ['usr/lib', 'lib'].map((folder) => join(root, folder, system)).join(':')
  return ['env', `LD_LIBRARY_PATH=${libraries}`, join(root, program)]
}

async function file(folder: string, name: string, text: string): Promise<string> {
  await writeFile(join(folder, name), text)
  return join(folder, name)
}

/** Reads no file of this machine. */
export async function startDnsmasq(
  machine: Machine,
  folder: string,
  lines: string,
): Promise<Child> {
  const own =
    'keep-in-foreground\nlog-facility=-\nuser=root\npid-file=\nno-resolv\nno-hosts\nbind-interfaces'
  const config = await file(folder, `dnsmasq-${crypto.randomUUID()}.conf`, `${own}\n${lines}`)
  const dnsmasq = await commandOf('dnsmasq-base', 'usr/sbin/dnsmasq')
  return machine.start([...dnsmasq, `--conf-file=${config}`])
}

export const RESOLVERS: Readonly<Record<string, Start>> = {
  async BIND(machine, folder) {
    const options = `options {
      directory "${folder}"; pid-file none; session-keyfile none;
      listen-on { 127.0.0.1; }; listen-on-v6 { none; };
      forward only; forwarders { ${UPSTREAM}; };
      dnssec-validation yes; trust-anchor-telemetry no;`
    const config = `${inManual('use/dns.md', 'bind').replace('options {', options)}
      controls { };
      trust-anchors { . static-ds 1 8 2 "${DIGEST}"; };
      zone "." { type hint; file "${await file(folder, 'root.hints', ROOT_HINTS)}"; };`
    const named = await commandOf('bind9', 'usr/sbin/named')
    return machine.start([
      ...named,
      '-g',
      '-4',
      '-n',
      '1',
      '-c',
      await file(folder, 'named.conf', config),
    ])
  },

  async unbound(machine, folder) {
    const config = `server:
      directory: "${folder}"
      chroot: ""
      username: ""
      pidfile: ""
      interface: 127.0.0.1
      do-ip6: no
      root-hints: "${await file(folder, 'root.hints', ROOT_HINTS)}"
      trust-anchor: ". DS 1 8 2 ${DIGEST}"
      trust-anchor-signaling: no
      private-address: 10.0.0.0/8
    forward-zone:
      name: "."
      forward-addr: ${UPSTREAM}
    ${inManual('use/dns.md', 'unbound')}`
    const unbound = await commandOf('unbound', 'usr/sbin/unbound')
    return machine.start([...unbound, '-dd', '-c', await file(folder, 'unbound.conf', config)])
  },

  dnsmasq(machine, folder) {
    const own = `listen-address=127.0.0.1\nserver=${UPSTREAM}\nstop-dns-rebind\nbogus-priv`
    return startDnsmasq(machine, folder, `${own}\n${inManual('use/dns.md', 'dnsmasq')}`)
  },
}
