/**
 * A real `kube-apiserver` with its own etcd. Both listen on loopback, and call nothing else.
 *
 * @module
 */

import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, createAuthority, freePort, until } from '@rollcall/runtime/testing'
import { findProgram } from '../../../../bench/src/tools/conda.ts'
import { run } from '../programs.ts'

export interface ApiServer extends AsyncDisposable {
  readonly url: string
  /** The file with the authority of its certificate. */
  readonly ca: string
  /** Calls as an administrator. With a body, it creates. */
  call<Answer>(path: string, body?: object): Promise<Answer>
}

/** Each has its own signing key. By default, the issuer of its tokens is its URL. */
export async function startApiServer(
  folder: string,
  etcd: string,
  issuer?: string,
): Promise<ApiServer> {
  const { path: program } = await findProgram('kube-apiserver')
  const file = async (name: string, text: string | Buffer) => {
    await writeFile(join(folder, name), text)
    return join(folder, name)
  }
  const authority = await createAuthority()
  const { cert, key } = await authority.server()
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 })
  const signing = await file('signing.pem', privateKey.export({ type: 'pkcs1', format: 'pem' }))
  const [port, admin, ca] = [await freePort(), randomUUID(), await file('ca.pem', authority.ca)]
  const url = `https://127.0.0.1:${port}`
  const settings = {
    // By default, it listens on all interfaces, and announces the address of the default route.
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'external-hostname': '127.0.0.1',
    // The reconciler refuses a loopback address.
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'etcd-servers': etcd,
    'cert-dir': folder,
    'tls-cert-file': await file('cert.pem', cert),
    'tls-private-key-file': await file('key.pem', key),
    'token-auth-file': await file('users.csv', `${admin},admin,admin,system:masters\n`),
    'authorization-mode': 'RBAC',
    'service-cluster-ip-range': '10.96.0.0/24',
    'service-account-issuer': issuer ?? url,
    'service-account-key-file': signing,
    'service-account-signing-key-file': signing,
  }
  const args = Object.entries(settings).map(([name, value]) => `--${name}=${value}`)
  const child = new Child({ program, args })
  const curl = ['curl', '--silent', '--fail-with-body', '--noproxy', '*', '--cacert', ca]
  const send = (path: string, body?: object) => {
    const data = body ? ['--json', JSON.stringify(body)] : []
    return run([...curl, '--oauth2-bearer', admin, ...data, url + path])
  }
  try {
    await until('kube-apiserver is ready', async () => child.hasEnded || send('/readyz'))
    if (child.hasEnded) throw new Error(`kube-apiserver has ended:\n${child.output}`)
  } catch (error) {
    await child.kill9()
    throw error
  }
  return {
    url,
    ca,
    call: async <Answer>(path: string, body?: object) =>
      JSON.parse(await send(path, body)) as Answer,
    [Symbol.asyncDispose]: () => child.kill9(),
  }
}
