/**
 * The routes for which start scripts and load balancers wait. They need no token, and answer even
 * while the node is not ready.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { sendPlain, type PlainAnswer } from '../../http/frequent-calls.ts'
import { URGENT } from '../../http/order/urgent-routes.ts'
import type { Readiness } from '../../http/readiness.ts'
import { NACOS_PAGES, NACOS_PROBES } from '../../security/index.ts'
import { jsonAnswer } from '../shared/json-type.ts'
import { NOT_CACHED, resultAnswer, textAnswer } from './answers.ts'

const UP = jsonAnswer({ status: 'UP' })
const DOWN = { ...jsonAnswer({ status: 'DOWN' }), status: 503 }
const PAGE_HEADERS = {
  ...NOT_CACHED,
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': "default-src 'none'",
}

export function addProbeRoutes(app: FastifyInstance, readiness: Readiness): void {
  const get = (path: string, answer: () => PlainAnswer): void => {
    app.get(path, { config: URGENT }, (_request, reply) => sendPlain(reply, answer()))
  }
  const isReady = (): boolean => readiness.probeReasons().length === 0
  for (const path of NACOS_PROBES) {
    const isLiveness = path.endsWith('/liveness')
    get(path, () => {
      if (path.includes('/actuator/')) return isLiveness || isReady() ? UP : DOWN
      if (!isLiveness) readiness.checkProbe()
      return path.includes('/v1/') ? textAnswer('OK') : resultAnswer('ok')
    })
  }
  for (const path of NACOS_PAGES) get(path, () => pageAt(path, isReady()))
}

/**
 * Returns a page that sends a browser to the dashboard. It is not a redirect, since scripts wait
 * for the status 200 here. The link is relative, so that it keeps the path prefix of a proxy.
 */
function pageAt(path: string, isReady: boolean): PlainAnswer {
  const link = path.startsWith('/nacos/') ? '../ui/' : 'ui/'
  const state = isReady ? 'serves the Nacos API' : 'is not ready'
  const body = `<!doctype html>
<html lang="en">
<title>Rollcall</title>
<meta http-equiv="refresh" content="0; url=${link}">
<p>This Rollcall node ${state}. Its <a href="${link}">dashboard</a> replaces the Nacos console.</p>
</html>
`
  return { status: isReady ? 200 : 503, headers: PAGE_HEADERS, body }
}
