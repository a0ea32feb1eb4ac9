// The import tables of docs/internals/packages.md, as rules. Each row: a room and what it may
// import of ours. Anything else of ours is refused; libraries are judged in review, not here.

const PACKAGES = 'packages/[^/]+/(src|dist)/'
const server = (folder) => `^packages/server/src/${folder}/`
const pkg = (name) => `^packages/${name}/(src|dist)/`
const protocolErrors = '^packages/protocol/(src|dist)/errors\\.'
const protocolLimits = '^packages/protocol/(src|dist)/limits\\.'
const ownText = '^packages/runtime/(src|dist)/own-text\\.'
const planeIndex = (plane) => `^packages/server/src/${plane}/index\\.ts$`
// The port, and what every engine needs of it.
const enginePort = '^packages/server/src/catalog/(engine\\.ts|engine/)'
const browserClient = '^packages/client/(src|dist)/browser/index\\.'
const signIn = '^packages/client/(src|dist)/sign-in/index\\.'
const telemetry = server('telemetry')
const telemetryIndex = `${telemetry}index\\.ts$`
const bridges = server('bridges')
const consul = server('consul')
const operationsIndex = '^packages/server/src/operations/index\\.ts$'
const security = server('security')

const mayImport = (name, from, allowed) => ({
  name: `${name}-imports`,
  severity: 'error',
  comment: `${name} may import only what its row of the table in docs/internals/packages.md allows.`,
  from: { path: from, pathNot: ['\\.test\\.ts$', '/testing/'] },
  to: { path: [PACKAGES, '^tests/', '^bench/', '^scripts/'], pathNot: [from, ...allowed] },
})

const rows = [
  mayImport('protocol', pkg('protocol'), []),
  mayImport('runtime', pkg('runtime'), [protocolErrors]),
  mayImport('checks', pkg('checks'), [pkg('protocol'), pkg('runtime')]),
  mayImport('sentinel', pkg('sentinel'), [pkg('checks'), pkg('protocol'), pkg('runtime')]),
  mayImport('instances', server('instances'), [telemetryIndex, pkg('runtime'), pkg('protocol')]),
  mayImport('catalog', `${server('catalog')}(?!definitions/)`, [
    server('catalog'),
    telemetryIndex,
    pkg('runtime'),
    protocolErrors,
    protocolLimits,
  ]),
  // A definition is the body of its registration.
  mayImport('definitions', server('catalog/definitions'), [
    server('catalog'),
    pkg('runtime'),
    pkg('protocol'),
  ]),
  mayImport('engines', server('engines'), [
    enginePort,
    telemetryIndex,
    pkg('runtime'),
    protocolErrors,
  ]),
  mayImport('bridges', bridges, [
    planeIndex('instances'),
    planeIndex('catalog'),
    security,
    pkg('checks'),
    pkg('sentinel'),
    pkg('runtime'),
    pkg('protocol'),
  ]),
  mayImport('consul', consul, [
    operationsIndex,
    `${bridges}index\\.ts$`,
    planeIndex('instances'),
    planeIndex('catalog'),
    security,
    pkg('runtime'),
    pkg('protocol'),
  ]),
  mayImport('security', security, [ownText, pkg('protocol')]),
  mayImport('config', server('config'), [`${security}networks\\.ts$`, pkg('protocol')]),
  mayImport('telemetry', telemetry, [pkg('runtime'), pkg('protocol')]),
  mayImport('operations', server('operations'), [
    planeIndex('instances'),
    planeIndex('catalog'),
    bridges,
    security,
    telemetry,
    pkg('protocol'),
  ]),
  mayImport('fronts', server('fronts'), [
    operationsIndex,
    // `consul-in-two-fronts` limits this.
    consul,
    `${server('http')}(?!peers/|members/)`,
    security,
    telemetry,
    pkg('runtime'),
    pkg('protocol'),
  ]),
  mayImport('http', server('http'), [
    // For the channels between nodes; `connections-know-no-plane` holds the rest.
    planeIndex('instances'),
    security,
    telemetry,
    pkg('runtime'),
    pkg('protocol'),
  ]),
  mayImport('client', pkg('client'), [pkg('protocol'), pkg('runtime')]),
  mayImport('inventory', pkg('inventory'), [browserClient, pkg('protocol'), pkg('runtime')]),
  mayImport('dashboard', pkg('dashboard'), [
    browserClient,
    signIn,
    pkg('inventory'),
    pkg('protocol'),
  ]),
  mayImport('agent', pkg('agent'), [pkg('checks'), pkg('client'), pkg('protocol'), pkg('runtime')]),
  mayImport('mirror', pkg('mirror'), [pkg('client'), pkg('protocol'), pkg('runtime')]),
  mayImport('fetcher', pkg('fetcher'), [
    pkg('client'),
    pkg('protocol'),
    pkg('runtime'),
    pkg('sentinel'),
  ]),
  mayImport('cli', pkg('cli'), [
    pkg('agent'),
    pkg('checks'),
    pkg('client'),
    pkg('fetcher'),
    pkg('inventory'),
    pkg('mirror'),
    pkg('protocol'),
    pkg('runtime'),
    '^packages/server/(src|dist)/index\\.',
  ]),
]

const siblings = {
  name: 'no-sibling-fronts',
  severity: 'error',
  comment: 'A front is one folder under fronts/: delete it and nothing else breaks.',
  from: { path: '^packages/server/src/fronts/([^/]+)/', pathNot: '\\.test\\.ts$' },
  to: {
    path: '^packages/server/src/fronts/[^/]+/',
    pathNot: ['^packages/server/src/fronts/$1/', '^packages/server/src/fronts/shared/'],
  },
}

const connections = {
  name: 'connections-know-no-plane',
  severity: 'error',
  comment: 'In http/, only the channel between peers uses a plane.',
  from: { path: server('http'), pathNot: [server('http/peers'), '\\.test\\.ts$'] },
  to: { path: planeIndex('instances') },
}

const engines = {
  name: 'no-sibling-engines',
  severity: 'error',
  comment: 'An engine knows its port and its driver, never another engine.',
  from: { path: '^packages/server/src/engines/([^/]+)/', pathNot: '\\.test\\.ts$' },
  to: {
    path: '^packages/server/src/engines/[^/]+/',
    pathNot: '^packages/server/src/engines/$1/',
  },
}

const consulPlace = [
  {
    name: 'consul-in-two-fronts',
    severity: 'error',
    comment: "Only the Consul front and the DNS front use Consul's model.",
    from: { path: server('fronts/(?!consul/|dns/)[^/]+'), pathNot: ['\\.test\\.ts$', '/testing/'] },
    to: { path: consul },
  },
  {
    name: 'consul-by-its-index',
    severity: 'error',
    comment: 'Outside consul/, only its index.ts is its contract.',
    from: { pathNot: [consul, '\\.test\\.ts$'] },
    to: { path: consul, pathNot: '/index\\.ts$' },
  },
]

module.exports = {
  forbidden: [
    ...rows,
    siblings,
    connections,
    engines,
    ...consulPlace,
    {
      name: 'planes-by-their-index',
      severity: 'error',
      comment: 'Outside a plane, only its index.ts is its contract.',
      from: {
        path: '^packages/server/src/',
        pathNot: ['^packages/server/src/(instances|catalog|engines|testing)/', '\\.test\\.ts$'],
      },
      to: { path: '^packages/server/src/(instances|catalog)/', pathNot: 'index\\.ts$' },
    },
    {
      name: 'planes-take-their-metrics',
      severity: 'error',
      comment: 'A plane or an engine gets its metrics as an option, and imports only their types.',
      from: {
        path: server('(instances|catalog|engines)'),
        pathNot: ['\\.test\\.ts$', '/testing/'],
      },
      to: { path: telemetry, dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'sdk-without-schemas',
      severity: 'error',
      comment: 'The SDK imports only the types of the routes, so that its bundles stay small.',
      from: { path: pkg('client'), pathNot: '\\.test\\.ts$' },
      to: { path: `${pkg('protocol')}api/`, dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'programs-on-demand',
      severity: 'error',
      comment:
        'A command loads its program with import(), so that other commands start without it.',
      from: { path: pkg('cli'), pathNot: ['\\.test\\.ts$', '/testing/'] },
      to: {
        path: `${pkg('(agent|fetcher|mirror)')}index\\.`,
        dependencyTypesNot: ['type-only', 'dynamic-import'],
      },
    },
    {
      name: 'testing-only-in-tests',
      severity: 'error',
      comment: 'Fakes and simulators never reach production code.',
      from: { pathNot: ['\\.test\\.ts$', '/testing/', '/test/', '^tests/', '^bench/'] },
      to: { path: '/testing/' },
    },
    {
      name: 'scripts-are-the-base',
      severity: 'error',
      comment: 'The tests import the benchmarks, and both import the scripts.',
      from: { path: '^scripts/' },
      to: { path: '^(?:bench|tests)/' },
    },
    {
      name: 'bench-needs-no-tests',
      severity: 'error',
      from: { path: '^bench/' },
      to: { path: '^tests/' },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    { name: 'no-unresolved', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'no-undeclared',
      severity: 'error',
      comment: 'Every library is named in the package.json of the package that uses it.',
      from: { path: '^packages/', pathNot: ['\\.test\\.ts$', '/testing/'] },
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown'] },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['rollcall-source', 'import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.js', '.mjs', '.cjs', '.json'],
    },
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '^(packages/[^/]+/dist|dist)/' },
  },
}
