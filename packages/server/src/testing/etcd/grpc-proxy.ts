import { Child, freePort, until } from '@rollcall/runtime/testing'
import { etcdProgram } from '../../../../../scripts/programs/etcd.mjs'

/** A program that distributes calls among the members of an etcd. Disposing of it kills it. */
export interface EtcdBalancer extends AsyncDisposable {
  readonly url: string
}

/** Starts the real `etcd grpc-proxy` on loopback. */
export async function startGrpcProxy(endpoints: readonly string[]): Promise<EtcdBalancer> {
  const address = `127.0.0.1:${await freePort()}`
  const url = `http://${address}`
  const child = new Child({
    program: etcdProgram().path,
    args: [
      'grpc-proxy',
      'start',
      `--endpoints=${endpoints.join(',')}`,
      `--listen-addr=${address}`,
      `--advertise-client-url=${address}`,
    ],
  })
  await until('the proxy answers', async () => (await fetch(`${url}/health`)).ok || undefined)
  return {
    url,
    async [Symbol.asyncDispose](): Promise<void> {
      await child.kill9()
    },
  }
}
