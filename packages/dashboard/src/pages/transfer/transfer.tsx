/**
 * The buttons that lead to an import, and export resources.
 *
 * @module
 */

import type { ReactNode } from 'react'
import type { Format } from '@rollcall/inventory'
import type { Resource } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { ask } from '../../parts/action.tsx'
import { saveFile } from '../../parts/dom.ts'
import { Progress } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { count, size } from '../../parts/text.tsx'

const FORMATS: ReadonlyMap<string, readonly [Format | 'ansible', ending: string]> = new Map([
  ['CSV', ['csv', 'csv']],
  ['TSV', ['tsv', 'tsv']],
  ['JSON', ['json', 'json']],
  ['JSON Lines', ['jsonl', 'jsonl']],
  ['YAML', ['yaml', 'yaml']],
  ['Ansible inventory', ['ansible', 'ansible.yaml']],
] as const)

/** The resources that an export is limited to. */
export interface ExportPart {
  /** Completes the sentence "This downloads …". */
  readonly text: string
  readonly read: (type: string) => Promise<readonly Resource[]>
}

interface TransferProps {
  readonly ns: string
  /** The types that can be exported. The first is the default for both export and import. */
  readonly types: readonly string[]
  readonly part?: ExportPart | undefined
}

/** The Import and Export buttons. */
export function Transfer(props: TransferProps): ReactNode {
  const { ns, types } = props
  const mayImport = useMay()(writing('namespaces', ns, { below: 'some' }))
  return (
    <>
      {mayImport && (
        <button onClick={() => location.assign(to('import', { ns, type: types[0] ?? '' }))}>
          Import
        </button>
      )}
      {types.length > 0 && <button onClick={() => askToExport(props)}>Export</button>}
    </>
  )
}

export async function readAll(every: AsyncIterable<Resource>): Promise<Resource[]> {
  const resources: Resource[] = []
  for await (const resource of every) resources.push(resource)
  return resources
}

export function askToExport({ ns, types, part }: TransferProps): void {
  const { text, read } = part ?? {
    text: `the resources of one type in ${ns || 'the whole tree'} that you may read`,
    read: (type: string) => readAll(api().resources.every({ type, ns })),
  }
  ask(
    {
      label: 'Export',
      effect: `This downloads ${text}.`,
      fields: [
        { label: 'Type', kind: types },
        { label: 'Format', kind: [...FORMATS.keys()] },
      ],
      progress: <Progress>Reading the resources</Progress>,
      async run([type = '', chosen = '']) {
        const [format, ending] = FORMATS.get(chosen) ?? ['csv', 'csv']
        const { exportResources } = await import('./with-inventory.ts')
        const resources = await read(type)
        const file = await exportResources(type, resources, format)
        saveFile(file, `${[type, ...ns.split('/')].filter(Boolean).join('-')}.${ending}`)
        return `Exported ${count(resources.length, 'resource')} (${size(file.size)}).`
      },
    },
    { savesNothing: true },
  )
}
