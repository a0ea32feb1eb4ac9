/**
 * The real programs that operators put before an external etcd.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, freePort, temporaryFolder, until } from '@rollcall/runtime/testing'
import { startGrpcProxy, type EtcdBalancer } from '@rollcall/server/testing'
import { debianPackage } from '../../conformance/programs.ts'

export const BALANCER_NAMES = ['grpc-proxy', 'nginx'] as const
export type BalancerName = (typeof BALANCER_NAMES)[number]

export function startBalancer(
  name: BalancerName,
  members: readonly string[],
): Promise<EtcdBalancer> {
  return name === 'nginx' ? startNginx(members) : startGrpcProxy(members)
}

/** Sends each call to the next member. */
async function startNginx(members: readonly string[]): Promise<EtcdBalancer> {
  const program = join(await debianPackage('nginx'), 'usr/sbin/nginx')
  const folder = await temporaryFolder()
  const [port, healthPort] = [await freePort(), await freePort()]
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
  const file = join(folder.path, 'nginx.conf')
  await writeFile(
    file,
    `daemon off; master_process off; pid nginx.pid; error_log stderr;
    events { worker_connections 4096; }
    http {
      access_log off;
      ${temporary.map((name) => `${name}_temp_path ${name};`).join(' ')}
      client_max_body_size 0;
      upstream etcd {
        ${members.map((url) => `server ${new URL(url).host};`).join(' ')}
        keepalive 64;
      }
      server { listen 127.0.0.1:${port} http2; location / { grpc_pass grpc://etcd; } }
      server { listen 127.0.0.1:${healthPort}; return 204; }
    }`,
  )
  const child = new Child({ program, args: ['-e', 'stderr', '-p', folder.path, '-c', file] })
  await until('nginx answers', () => fetch(`http://127.0.0.1:${healthPort}`))
  return {
    url: `http://127.0.0.1:${port}`,
    async [Symbol.asyncDispose](): Promise<void> {
      await child.kill9()
      await folder[Symbol.asyncDispose]()
    },
  }
}
