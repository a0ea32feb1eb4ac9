import { join } from 'node:path'
import prefresh from '@prefresh/vite'
import { createServer, type HttpProxy, type ViteDevServer } from 'vite'
import { DASHBOARD } from '../../../scripts/bundle/bundle-dashboard.mjs'
import { ROOT } from '../../../scripts/processes/run-step.mjs'

/** The paths that the node serves: the API, and the manual with its style sheet. */
const OF_NODE = '^/(?!ui/)|^/ui/(manual|assets)/'

/**
 * Serves the dashboard from its source, and forwards other requests to the node. They keep their
 * `Host` and `Origin`, so the node checks them as in production, and needs no exception.
 */
export async function serveDashboard(nodeUrl: string, port: number): Promise<ViteDevServer> {
  const server = await createServer({
    ...DASHBOARD,
    base: '/ui/',
    clearScreen: false,
    cacheDir: join(ROOT, '.cache/vite'),
    plugins: [prefresh({ include: /\.tsx$/ })],
    optimizeDeps: {
      entries: ['index.html', 'src/**/worker.ts'],
      include: ['@prefresh/core', '@prefresh/utils'],
    },
    server: {
      host: '127.0.0.1',
      port,
      cors: false,
      // The rest of the checkout may contain the data and secrets of `npm start`.
      fs: { allow: ['packages', 'node_modules', '.cache/vite'].map((path) => join(ROOT, path)) },
      proxy: { [OF_NODE]: { target: nodeUrl, changeOrigin: false, configure: forwardAborts } },
    },
  })
  return await server.listen()
}

/** Vite leaves a page's stream open if the node is killed, so the page would not reconnect. */
function forwardAborts(proxy: HttpProxy.ProxyServer): void {
  proxy.on('proxyRes', (fromNode, _request, toPage) => {
    fromNode.on('close', () => {
      if (!fromNode.complete) toPage.destroy()
    })
  })
}
