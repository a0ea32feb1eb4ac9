/**
 * Renders `docs/reference/config.md` from the table of fields.
 *
 * @module
 */

import { capitalized } from '@rollcall/protocol'
import { CONFIG_FILE_OPTION, FIELDS, type ConfigField } from './fields.ts'

const INTRODUCTION = `# Configuration

<!-- Written by \`npm run docs\` from packages/server/src/config; edit it there. -->

A node reads its options from four places. A later one wins over an earlier one:

1. the defaults below,
2. the file that \`${CONFIG_FILE_OPTION.flagName} ${CONFIG_FILE_OPTION.placeholder}\` or \`${CONFIG_FILE_OPTION.envName}\` names, as YAML or JSON,
3. the environment,
4. flags of \`rollcall server\`.

An unknown key, variable or flag is an error, and so is an empty value. All problems are reported at once; those in
a file have a line and a column. In the environment, switches are \`true\`, \`false\`, \`1\` or \`0\`, numbers are digits, and list items are separated by commas.
Variables that Kubernetes sets for a service named \`rollcall\` (such as \`ROLLCALL_SERVICE_HOST\` and \`ROLLCALL_PORT\`) are ignored.

\`rollcall config print\` shows every value with its origin, and masks secrets. The output is a valid configuration file, except that secrets have to be filled in.

\`\`\`yaml
id: registry-1
http: 10.0.0.5:7070
peers: [10.0.0.6:7070, 10.0.0.7:7070]
clusterSecret: use-a-long-random-secret
token: use-another-long-random-secret
limits:
  instancesMax: 500000
\`\`\`
`

/** Renders the whole document. */
export function renderConfigReference(): string {
  const options = FIELDS.filter(({ flagName }) => flagName !== undefined)
  const machines = FIELDS.filter(({ path }) => path[0] === 'machines')
  const sentinel = FIELDS.filter(({ path, flagName }) => path[0] === 'sentinel' && !flagName)
  const limits = FIELDS.filter(({ path }) => path[0] === 'limits')
  return [
    INTRODUCTION,
    '## Options\n',
    table(['key', 'flag', 'environment', 'default'], options.map(optionRow)),
    ...options.map(article),
    '## Machines\n',
    'How the catalog tracks the presence of machines. These options have no flags.\n',
    table(['key', 'environment', 'default', 'unit'], machines.map(limitRow)),
    ...machines.map(article),
    '## Sentinel\n',
    'How long the machines of [Sentinel clients](../use/sentinel.md) stay in the lists. These options have no flags.\n',
    table(['key', 'environment', 'default', 'unit'], sentinel.map(limitRow)),
    ...sentinel.map(article),
    '## Limits\n',
    'Limits have no flags. Each is a whole number.\n',
    table(['key', 'environment', 'default', 'unit'], limits.map(limitRow)),
    ...limits.map(article),
  ].join('\n')
}

function optionRow(field: ConfigField): string[] {
  return [code(field.key), code(flagOf(field)), code(field.envName), defaultOf(field)]
}

function limitRow(field: ConfigField): string[] {
  return [code(field.key), code(field.envName), defaultOf(field), field.unit ?? '']
}

function article(field: ConfigField): string {
  const lines = [`Must be ${asMarkdown(field.form)}.`]
  for (const [how, cost] of Object.entries(field.costs))
    lines.push(`${capitalized(how)} it: ${cost}`)
  const agreement = agreementOf(field)
  if (agreement !== undefined) lines.push(agreement)
  const items = lines.map((line) => `- ${line}`).join('\n')
  return `### ${code(field.key)}\n\n${field.description}\n\n${items}\n`
}

function agreementOf({ agreement, comparesPresence }: ConfigField): string | undefined {
  if (agreement !== 'must' && agreement !== 'should') return undefined
  const what = comparesPresence ? 'on whether it is set' : 'on it'
  return `Nodes ${agreement} [agree](doctor.md#options) ${what}.`
}

function table(head: readonly string[], rows: readonly string[][]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`
  return [line(head), line(head.map(() => '---')), ...rows.map(line), ''].join('\n')
}

function flagOf({ flagName = '', placeholder }: ConfigField): string {
  return placeholder === undefined ? flagName : `${flagName} ${placeholder}`
}

function defaultOf({ defaultValue, defaultText }: ConfigField): string {
  return typeof defaultValue === 'string' ? code(defaultText) : defaultText
}

/** Escapes asterisks and underscores, which the `form` of a field contains literally. */
function asMarkdown(text: string): string {
  return text.replaceAll(/[*_]/g, String.raw`\$&`)
}

function code(text: string): string {
  return `\`${text}\``
}
