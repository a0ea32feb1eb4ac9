/**
 * A listening node with a certificate from the secret of its cluster.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { issueCertificate } from '../../../security/index.ts'
import { recordingLog, setUpApp, type AppSetUp } from '../../../testing/index.ts'

export const HOSTS = ['127.0.0.1']
export const [own, other, foreign] = await Promise.all([
  issueCertificate('the secret of this cluster', HOSTS),
  issueCertificate('the secret of this cluster', HOSTS),
  issueCertificate('the secret of another cluster', HOSTS),
])
export const GET = { method: 'GET', path: `${API_BASE}/services` } as const

export async function setUp(options: AppSetUp = {}) {
  const { log, lines } = recordingLog()
  const t = await setUpApp({
    fronts: 'all',
    certificate: () => Promise.resolve(own),
    log,
    ...options,
  })
  const { port } = await t.listen()
  return Object.assign(t, { port, address: `127.0.0.1:${port}`, lines })
}
