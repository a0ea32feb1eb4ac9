/**
 * Serves the files of the dashboard and the manual. Redirects are relative, so that they also work
 * behind a proxy with a path prefix.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { extname } from 'node:path'
import { unlessMissing } from '@rollcall/runtime'
import { RELEASE_FILES } from '@rollcall/runtime/installed-files'
import { varyWith } from '../shared/answers/gzip.ts'
import type { Routes } from '../shared/front.ts'
import { contentPolicy } from './content-policy.ts'

/** Matches the allowed file paths. No such path can leave the folder. */
const PATH = /^(?:[\w-]{1,100}\/){0,3}[\w-]{1,100}\.\w{1,5}$/
const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.woff2': 'font/woff2',
}
const SAFETY = {
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
}

export const uiRoutes: Routes = async (app, { issuers, dashboardFolder }) => {
  const read = async (path: string): Promise<Buffer | undefined> => {
    const url = dashboardFolder && new URL(path, dashboardFolder)
    return url && (RELEASE_FILES.replaced(url) ?? unlessMissing(readFile(url)))
  }

  app.get('/', ({ headers }, reply) => {
    void reply.header('vary', varyWith('accept'))
    if (headers.accept?.includes('text/html')) void reply.redirect('ui/')
    else reply.callNotFound()
  })

  app.get('/ui', (_request, reply) => reply.redirect('ui/'))

  app.get<{ Params: { '*': string } }>('/ui/*', async ({ params }, reply) => {
    const path = params['*'] || 'index.html'
    const type = TYPES[extname(path)]
    const content = type !== undefined && PATH.test(path) ? await read(path) : undefined
    if (type === undefined || !content) {
      reply.callNotFound()
      return reply
    }
    // The names of assets contain a hash of their content.
    const cache = path.startsWith('assets/') ? 'public, max-age=31536000, immutable' : 'no-cache'
    const policy = contentPolicy(path === 'index.html' ? (issuers?.signIns ?? []) : [])
    void reply
      .type(type)
      .headers({ ...SAFETY, 'content-security-policy': policy, 'cache-control': cache })
    // Only text is compressed.
    return type.startsWith('text/') ? content.toString() : content
  })
}
