import { MACHINE_DOUBT_TEXTS, originalName, type UncertainInstance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { keyOfInstance } from '../../model/drain.ts'
import { Status } from '../../parts/instance.tsx'
import { toInstance } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'

const TITLE = 'Instances that may run here'

const COLUMNS: readonly Column<UncertainInstance>[] = [
  {
    title: 'Service',
    cell: ({ instance }) => (
      <>
        <a href={toInstance(instance)}>{originalName(instance.service)}</a>
        <small>
          <bdi>{originalName(instance.id)}</bdi> in {originalName(instance.env)}
        </small>
      </>
    ),
  },
  {
    title: 'Status and reason',
    width: 'clamp(12rem, 22vw, 28rem)',
    cell: ({ instance }) => <Status instance={instance} />,
    note: ({ doubt }) => MACHINE_DOUBT_TEXTS[doubt],
  },
  { title: 'Address', look: 'wide', cell: ({ instance }) => <code>{instance.addresses[0]}</code> },
]

/** Lists the instances that a drain of the machine omits, since they may run elsewhere. */
export function Uncertain({ rows }: { readonly rows: readonly UncertainInstance[] }): ReactNode {
  if (rows.length === 0) return undefined
  return (
    <>
      <h2>{TITLE}</h2>
      <Table
        label={TITLE}
        rows={{ value: rows }}
        columns={COLUMNS}
        keyOf={({ instance }) => keyOfInstance(instance)}
        empty=""
      />
    </>
  )
}
