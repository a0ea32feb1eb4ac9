/**
 * Renders `docs/reference/metrics.md` from the definitions.
 *
 * @module
 */

import { createHandles } from './all-metrics.ts'
import type { MetricDefinition } from './kinds.ts'
import { SERVICE_METRICS } from './services.ts'

const INTRODUCTION = `# Metrics

<!-- Written by \`npm run docs\` from packages/server/src/telemetry/metrics/; edit it there. -->

\`GET /metrics\` answers in the text format of Prometheus. On a node with a token it needs the token
(\`authorization\` with \`credentials_file\` in a scrape configuration).

No label of that page contains the name of a service or an instance, so the number of series does not grow with the registry.
\`peer\` is the id of another node of the cluster, and \`group\` the name of a worker group, of which there are up to 1,000.
Counters start at zero when the process starts.
`

const PROCESS = `## The process

Names that start with \`process_\` and \`nodejs_\` describe the process: CPU, resident memory, open file
descriptors, heap, garbage collection, event loop. They are the default metrics of prom-client.
`

const SERVICES = `## Services

\`GET /metrics/services\` has the services that the caller may read. [Their alerts](service-alerts.md) explain how to use it.
`

/** Renders the whole document. */
export function renderMetricsReference(): string {
  const all: MetricDefinition[] = []
  createHandles((definition) => all.push(definition))
  const tableOf = (type: MetricDefinition['type']): string =>
    table(all.filter((of) => of.type === type))
  return [
    INTRODUCTION,
    '## Gauges\n',
    tableOf('gauge'),
    '## Counters\n',
    tableOf('counter'),
    '## Histograms\n',
    tableOf('histogram'),
    ...all.flatMap(({ name, buckets }) =>
      buckets ? [`Buckets of \`${name}\`: ${buckets.join(', ')}.\n`] : [],
    ),
    PROCESS,
    SERVICES,
    table(Object.values(SERVICE_METRICS)),
  ].join('\n')
}

function table(definitions: readonly MetricDefinition[]): string {
  const rows = definitions.map(({ name, labels = [], values, help, ...rest }) => {
    const {
      unit = name
        .replace(/_total$/, '')
        .split('_')
        .at(-1),
    } = rest
    const names = labels.map((label) => `\`${label}\``).join(', ')
    const known = values ? `: ${values.join(', ')}` : ''
    return `| \`${name}\` | ${unit} | ${names}${known} | ${help} |\n`
  })
  return `| name | unit | labels | meaning |\n| --- | --- | --- | --- |\n${rows.join('')}`
}
