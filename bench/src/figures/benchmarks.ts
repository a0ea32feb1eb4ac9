/**
 * The benchmarks whose figures the manual shows.
 *
 * @module
 */

const LISTS = 'consul-services-all,eureka-apps,native-prometheus,native-overview,other-bilibili-all'

/** The arguments of `npm run bench` for one run of each benchmark. */
export const BENCHMARKS = {
  consul: 'consul --only read-health,read-key,pass,register-catalog,memory,one-by-one,deployment',
  dns: 'dns',
  eureka: 'eureka --only read-app,renew,register,memory,deployment',
  nacos: 'nacos --only grpc,http',
  native: 'clients --only read-sdk,renew-sdk,register-sdk,tls,memory',
  etcd: 'cluster --only own-members,failover --rounds 1',
  'consul-storm': 'storm --only consul-1000,consul-waiters --rounds 1',
  'nacos-storm': 'storm --only nacos-3000,nacos-all-cores --rounds 1',
  sizing: 'cluster --only sizing',
  million: 'cluster --only replacement-million --alone --rounds 1',
  lists: `stalls --only ${LISTS}`,
  'million-lists': `stalls-million --only ${LISTS}`,
  checks: 'checks',
} as const

export type Benchmark = keyof typeof BENCHMARKS
