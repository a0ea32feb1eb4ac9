/**
 * The examples in the help and in the command reference, keyed by command path. Tests check that
 * each example parses.
 *
 * @module
 */

/** The commands that a newcomer needs first. `rollcall --help` begins with them. */
export const GET_STARTED: readonly (readonly [example: string, effect: string])[] = [
  ['rollcall start', 'run a registry on this machine'],
  ['rollcall register orders --port 8080', 'register an instance of a service'],
  ['rollcall instances orders', 'list the instances of the service'],
  ['rollcall explain orders', 'find out why it is listed or missing'],
  ['rollcall kv put config/limit 100', 'store a value under a key'],
  ['rollcall doctor', 'check the registry for problems'],
]

export const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  start: ['rollcall start', 'rollcall start --http 127.0.0.1:8001 --data ./try'],
  init: [
    'rollcall init --nodes node1,node2,node3 cluster',
    'rollcall init --nodes 127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003 trial',
    'rollcall init --nodes node1,node2,node3 --authority company.crt cluster',
  ],
  server: [
    'rollcall server --config rollcall.yaml',
    'rollcall server --id n2 --http 127.0.0.1:8002 --raft 127.0.0.1:8102 --join 127.0.0.1:8001',
  ],
  'config print': ['rollcall config print --config rollcall.yaml'],
  agent: [
    'rollcall agent',
    'rollcall agent --server http://10.0.0.5:7070,http://10.0.0.6:7070',
    'rollcall agent --config /etc/rollcall/agent.yaml',
    'rollcall agent --config agent.yaml --dry-run',
  ],

  register: [
    'rollcall register orders o-1 --address http://10.0.0.7:8080',
    'rollcall register orders --port 8080 --check http:/health -- node app.js',
    'rollcall register db --address tcp://10.0.0.5:5432 --persistent --check tcp',
  ],
  services: [
    'rollcall services',
    "rollcall services --env '*'",
    'rollcall services --tag canary --meta team=shop',
  ],
  instances: ['rollcall instances orders', 'rollcall instances orders --status up --tag blue'],
  watch: ['rollcall watch orders billing'],
  explain: [
    'rollcall explain orders',
    'rollcall explain orders o-1',
    'rollcall explain orders --at 14:03',
  ],
  changes: [
    'rollcall changes',
    'rollcall changes --service orders --since 15m',
    'rollcall changes --person ann --since 24h',
  ],
  consumers: ['rollcall consumers orders'],
  dependencies: ['rollcall dependencies orders'],
  drain: ['rollcall drain orders o-1', 'rollcall drain --machine pay-7 --hold 4h --reason reboot'],
  undrain: [
    'rollcall undrain orders o-1',
    "rollcall undrain --machine pay-7 --reason 'kernel update'",
  ],
  weight: [
    'rollcall weight orders o-1 0.1',
    'rollcall weight orders o-1 --factor 0.5',
    'rollcall weight orders o-1 --reset',
  ],
  protection: ['rollcall protection orders end'],
  cancel: ['rollcall cancel orders o-1', 'rollcall deregister orders o-1 --env staging'],
  mirror: [
    'rollcall mirror eureka http://10.0.0.9:8761/eureka --dry-run',
    'rollcall mirror consul http://127.0.0.1:8500 --service orders,billing',
    'rollcall mirror consul http://127.0.0.1:8500 --remove',
    'rollcall mirror nacos http://10.0.0.9:8848 --namespace public,dev',
    'rollcall mirror kubernetes http://127.0.0.1:8001 --name prod --export billing --into machines',
  ],

  lock: ['rollcall lock reindex -- ./reindex.sh', 'rollcall lock deploy --wait 0s -- ./deploy.sh'],
  locks: ['rollcall locks'],
  leader: ['rollcall leader scheduler -- ./scheduler.sh'],
  leaders: ['rollcall leaders'],
  work: ['rollcall work fetchers --count 6 -- ./fetch.sh {shard}'],
  'group put': [
    'rollcall group put fetchers --count 6',
    'rollcall group put probes --service orders',
  ],
  'group set': [
    'rollcall group set fetchers --grace 30s',
    'rollcall group set fetchers --count 12',
    'rollcall group set fetchers --shards-per-member 50 --max-members 10',
  ],
  'group get': ['rollcall group get fetchers', 'rollcall group get fetchers --shards'],
  'group list': ['rollcall group list'],
  'group drain': ['rollcall group drain fetchers worker-1'],
  'group scale': [
    'rollcall group scale fetchers -- kubectl scale deployment/fetchers --replicas={desired}',
  ],
  'group delete-checkpoint': ['rollcall group delete-checkpoint fetchers 3'],
  'group delete': ['rollcall group delete fetchers'],

  'kv get': ['rollcall kv get config/web/limit'],
  'kv put': ['rollcall kv put config/web/limit 100', 'rollcall kv put config/web/logo < logo.png'],
  'kv delete': ['rollcall kv delete config/web/limit', 'rollcall kv delete --prefix config/web/'],
  'kv list': ['rollcall kv list --prefix config/', 'rollcall kv list --long'],
  'kv search': ['rollcall kv search db-7 --prefix config/'],
  'kv watch': ['rollcall kv watch --prefix config/', 'rollcall kv watch config/billing.json'],
  'kv watchers': ['rollcall kv watchers config/db'],
  'kv history': ['rollcall kv history config/web/limit'],
  'kv rollback': ['rollcall kv rollback config/web/limit'],
  'kv retention set': ['rollcall kv retention set config/ --versions 20'],
  'kv retention list': ['rollcall kv retention list'],
  'kv retention delete': ['rollcall kv retention delete config/'],
  'kv syntax set': [
    'rollcall kv syntax set config/',
    'rollcall kv syntax set nacos/prod/ --strict',
  ],
  'kv syntax list': ['rollcall kv syntax list'],
  'kv syntax delete': ['rollcall kv syntax delete nacos/prod/'],
  'kv diff': [
    'rollcall kv diff config/web/limit config/api/limit',
    'rollcall kv diff --prefix nacos/prod/ nacos/dev/',
  ],
  'kv copy': [
    'rollcall kv copy config/web/limit config/api/limit',
    'rollcall kv copy --prefix nacos/dev/ nacos/prod/ --overwrite --dry-run',
  ],
  'kv move': [
    'rollcall kv move config/host config/db/host',
    'rollcall kv move --prefix config/web/ config/shop/',
  ],
  'kv export': ['rollcall kv export config/ --file keys.json'],
  'kv import': [
    'rollcall kv import --file keys.json',
    'rollcall kv import --file keys.json --strip-prefix config --prefix staging --dry-run',
    'rollcall kv import --file nacos_config_export.zip --namespace dev',
  ],
  txn: ['rollcall txn --file txn.json'],
  'lease grant': ['rollcall lease grant --ttl 30s --name import'],
  'lease get': ['rollcall lease get 1798233778000042'],
  'lease list': ['rollcall lease list'],
  'lease keepalive': ['rollcall lease keepalive 1798233778000042'],
  'lease revoke': [
    'rollcall lease revoke 1798233778000042',
    'rollcall lease revoke --owner payments',
  ],
  'lease run': ['rollcall lease run --ttl 15s --put workers/w1=here -- ./worker.sh'],
  'session list': ['rollcall session list'],
  'session get': ['rollcall session get 6f1c0b52-8d1e-4c57-9a34-0e2b7c5d91af'],
  'session end': [
    'rollcall session end 6f1c0b52-8d1e-4c57-9a34-0e2b7c5d91af',
    'rollcall session end --owner payments',
  ],
  holders: ['rollcall holders', 'rollcall holders --count'],

  'lodastack init': ['rollcall lodastack init'],
  'ns list': ['rollcall ns list', 'rollcall ns list shop --depth 1'],
  'ns tree': ['rollcall ns tree shop'],
  'ns get': ['rollcall ns get shop/db'],
  'ns create': [
    "rollcall ns create shop/web --match '^web-'",
    'rollcall ns create lab --kind branch',
  ],
  'ns set': ["rollcall ns set shop/db --comment 'the databases'"],
  'ns move': ['rollcall ns move shop/web shop/front'],
  'ns delete': ['rollcall ns delete shop/front'],
  'ns watch': ['rollcall ns watch shop'],
  'resource list': ['rollcall resource list machine --ns shop'],
  'resource get': ['rollcall resource get queue q-1'],
  'resource add': ['rollcall resource add queue name=mail size=100 --ns shop/db'],
  'resource set': ['rollcall resource set queue q-1 size=200 --unset owner'],
  'resource delete': ['rollcall resource delete queue q-2'],
  'resource move': ['rollcall resource move queue q-1 --from shop/db --to shop/mail'],
  'resource copy': ['rollcall resource copy queue q-1 --from shop/mail --to shop/db'],
  'resource import': [
    'rollcall resource import queue --ns shop/db --file queues.json',
    'rollcall resource import queue --ns shop/db --file queues.json --key name --update --dry-run',
  ],
  'resource history': [
    'rollcall resource history --ns shop',
    'rollcall resource history machine web-4',
  ],
  'resource undo': [
    'rollcall resource undo 3f9c1a7be204',
    'rollcall resource undo 3f9c1a7be204 --yes',
  ],
  'resource purge': ['rollcall resource purge 3f9c1a7be204'],
  'resource types': ['rollcall resource types', 'rollcall resource types alarm'],
  'resource export': [
    'rollcall resource export queue --ns shop --file shop.json',
    'rollcall resource export machine --format ansible --file hosts.yaml',
  ],
  'resource describe': ['rollcall resource describe topic --primary-key name'],
  search: [
    'rollcall search db-1',
    "rollcall search '^db-' --mode regex --key hostname",
    "rollcall search --where os=linux --where 'hostname^=db-'",
  ],

  'sentinel list': ['rollcall sentinel list', 'rollcall sentinel list --search 10.0.0.7'],
  'sentinel get': ['rollcall sentinel get shop', 'rollcall sentinel get shop --wait 30s'],
  'sentinel remove': [
    'rollcall sentinel remove shop --unhealthy',
    'rollcall sentinel remove shop 10.0.0.7:8719',
  ],
  'sentinel rules get': ['rollcall sentinel rules get shop flow > flow.json'],
  'sentinel rules set': [
    'rollcall sentinel rules set shop flow --file flow.json',
    'rollcall sentinel rules set shop flow --file flow.json --if-revision 42 --wait 10s',
    'rollcall sentinel rules set edge gateway --file gateway.json',
  ],
  'sentinel rules delete': ['rollcall sentinel rules delete shop flow'],
  'sentinel rules history': ['rollcall sentinel rules history shop flow'],
  'sentinel rules rollback': [
    'rollcall sentinel rules rollback shop flow',
    'rollcall sentinel rules rollback shop flow --to 42 --wait 10s',
  ],
  'sentinel adopt': [
    'rollcall sentinel adopt shop',
    'rollcall sentinel adopt shop --machine 10.0.0.7:8719 --kinds flow,degrade --replace',
  ],
  'sentinel fetch': [
    'rollcall sentinel fetch --store sentinel-metrics',
    'rollcall sentinel fetch --remote-write http://prometheus:9090/api/v1/write',
  ],
  'sentinel resources': ['rollcall sentinel resources shop --search /orders'],
  'sentinel activity': [
    'rollcall sentinel activity shop --sort blockedQps',
    'rollcall sentinel activity shop --resource checkout',
    'rollcall sentinel activity shop --tree --machine 10.1.0.7:8719',
  ],
  'sentinel metrics': [
    'rollcall sentinel metrics shop',
    'rollcall sentinel metrics shop --resource checkout',
    'rollcall sentinel metrics shop --since 1d',
  ],

  members: ['rollcall members'],
  'members remove': ['rollcall members remove node03'],
  'members remove-zone': ['rollcall members remove-zone west'],
  'members transfer': ['rollcall members transfer node02'],
  'members recover': ['rollcall members recover --force'],
  'members detach': ['rollcall members detach --data ./copy'],
  doctor: [
    'rollcall doctor',
    'rollcall doctor --server http://10.0.0.5:7070,http://10.0.0.6:7070',
    'rollcall doctor --probe',
  ],
  audit: [
    'rollcall audit',
    'rollcall audit --person alice --since 2h',
    'rollcall audit --principal payments --name config/ --limit 20',
  ],
  backup: ['rollcall backup catalog.ndjson', 'rollcall backup | gzip > catalog.ndjson.gz'],
  restore: [
    'rollcall restore catalog.ndjson',
    'rollcall restore catalog.ndjson --dry-run',
    'rollcall restore catalog.ndjson --ns shop/db --dry-run',
  ],

  login: ['rollcall login', 'rollcall login --device'],
  logout: ['rollcall logout'],
  whoami: ['rollcall whoami'],
  'access token': [
    'rollcall access token payments',
    'rollcall access token payments --name ci --expires 90d',
    'rollcall access token web-1 --policy agent > web-1.token',
  ],
  'cert renew': [
    'rollcall cert renew cluster',
    'rollcall cert renew cluster --add registry.example.org',
  ],
  'cert issue': ['rollcall cert issue payments.example.org cluster'],
  'cert authority add': ['rollcall cert authority add cluster'],
  'cert authority retire': ['rollcall cert authority retire cluster'],
  'access tokens': ['rollcall access tokens', 'rollcall access tokens --principal payments'],
  'access secret': ['rollcall access secret'],
  'access check': ['rollcall access check access.yaml'],
  'access explain': [
    'rollcall access explain access.yaml payments write services pay-api --env prod',
    'rollcall access explain access.yaml payments write keys config/ --prefix',
  ],

  completion: [
    'source <(rollcall completion bash)    # in ~/.bashrc',
    'source <(rollcall completion zsh)     # in ~/.zshrc, after compinit',
    'rollcall completion fish > ~/.config/fish/completions/rollcall.fish',
  ],
  version: ['rollcall version'],
  help: ['rollcall help kv put'],
}
