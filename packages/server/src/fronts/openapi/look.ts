/**
 * The introduction of `/docs`, and its look.
 *
 * @module
 */

const MANUAL = [
  ['HTTP reference', 'docs/reference/http.html'],
  ['Errors', 'docs/reference/errors.html'],
  ['Services', 'docs/use/services.html'],
  ['SDK', 'docs/use/sdk.html'],
  ['Keys and leases', 'docs/use/keys.html'],
  ['Namespaces', 'docs/use/namespaces.html'],
  ['Leaders, locks and worker groups', 'docs/use/coordination.html'],
  ['Clusters', 'docs/operate/cluster.html'],
  ['Zones', 'docs/operate/zones.html'],
  ['Access', 'docs/operate/access.html'],
]

/** Markdown. */
export const INTRODUCTION = `A registry for services and resources. Register an instance, renew it, and fetch its service:

    curl -X PUT localhost:7070/registry/v1/services/orders/instances/o-1 \\
      -H 'content-type: application/json' -d '{"addresses":["http://127.0.0.1:8080"]}'
    curl -X POST localhost:7070/registry/v1/services/orders/instances/o-1/heartbeat
    curl localhost:7070/registry/v1/services/orders

Errors are problem documents (RFC 9457) with a stable \`code\`.

[Dashboard](../ui/) · ${MANUAL.map(([title, page]) => `[${title}](../ui/manual/${page})`).join(' · ')}`

/** These sections come first. */
export const FIRST_TAGS = [
  { name: 'instances', description: 'Register, renew and cancel' },
  { name: 'services', description: 'Fetch and watch' },
]

/** The colours of the dashboard. */
export const STYLE = `
body { background: #fbfaf7; }
.swagger-ui .topbar, .swagger-ui .schemes-server-container, .swagger-ui .info .url, .swagger-ui .info .version-stamp { display: none; }
.swagger-ui .wrapper { max-width: 1100px; }
.swagger-ui .info { margin: 32px 0 0; }
.swagger-ui .info .title { padding-left: 38px; font-size: 26px; color: #1d1c19; background: url(../../../ui/icon.svg) 0 50% / 26px no-repeat; }
.swagger-ui .info a { color: #2653c9; }
.swagger-ui .info .renderedMarkdown code { color: #1d1c19; font-weight: 400; }
.swagger-ui .info .renderedMarkdown pre > code { padding: 14px; border: 1px solid #e5e2da; border-radius: 8px; background: #fff; }
.swagger-ui .scheme-container { margin: 0; padding: 0; background: none; box-shadow: none; }
.swagger-ui .auth-wrapper { margin-left: auto; }
.swagger-ui .opblock-tag { font-size: 18px; color: #1d1c19; border: 0; }
#swagger-ui .opblock, #swagger-ui .opblock-summary { border-color: #e5e2da; border-radius: 8px; background: #fff; box-shadow: none; }
#swagger-ui .opblock { margin-bottom: 6px; }
#swagger-ui .opblock-summary-method { color: #2653c9; background: #e7eaf3; text-shadow: none; }
#swagger-ui .opblock-summary-path { font-size: 13px; }
#swagger-ui .btn.authorize { color: #2653c9; border: 1px solid; }
#swagger-ui .btn.authorize svg { fill: #2653c9; }
`
