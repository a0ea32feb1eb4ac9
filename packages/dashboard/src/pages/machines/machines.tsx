/**
 * The machines of all namespaces.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import { useMay } from '../../live/identity.ts'
import { READING_AGENTS, STATUS_LAG } from '../../model/agent.ts'
import { STATUS } from '../../model/inventory/columns.ts'
import { pastedList } from '../../model/inventory/row-filter.ts'
import { MACHINE } from '../../model/tree.ts'
import { CommandCard, Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Command, count, number, quoted } from '../../parts/text.tsx'
import { AddResource } from '../resources/resource-form.tsx'
import { readMatches, useRows, type RowQuery, type Rows } from '../resources/resource-rows.ts'
import { RowTable } from '../resources/resource-table.tsx'
import { Transfer } from '../transfer/transfer.tsx'

export function MachinesPage({ q = '' }: Params): ReactNode {
  const query: RowQuery = { type: MACHINE, ns: '', q, mode: 'contains', isByMachine: true }
  const rows = useRows(query)
  const part = {
    text: `the machines that match the filter ${quoted(q)}`,
    read: () => readMatches(query),
  }
  return (
    <Page
      title="Machines"
      lead={rows.list.value && <Lead {...rows} />}
      actions={
        <>
          <AddResource ns="" label="Add machine" />
          <Transfer ns="" types={[MACHINE]} part={q ? part : undefined} />
        </>
      }
    >
      <div className="actions machine-tools">
        <Filter label="Filter machines" rewrite={pastedList} />
        <CommandCard title="With the agent">
          <p>The agent registers its machine, and the services that listen there.</p>
          <Command verb="agent" />
        </CommandCard>
      </div>
      <RowTable {...query} rows={rows} isLeaf={false} />
    </Page>
  )
}

function Lead({ all, notes, list }: Rows): ReactNode {
  const seesAgents = useMay()(READING_AGENTS)
  const { online, silent, dead, failing } = useMemo(() => {
    const withStatus = (status: string): typeof all =>
      all.filter(({ properties }) => properties[STATUS] === status)
    return {
      online: withStatus('online').length,
      silent: withStatus('online').filter(notes.agentNoteOf).length,
      dead: withStatus('dead').length,
      failing: all.filter((row) => notes.failingOn(row).length > 0).length,
    }
  }, [all, notes])
  return (
    <>
      <b>{number(online)}</b> of {list.more && 'the first '}
      {count(all.length, 'machine')} online
      {silent > 0 && (
        <>
          , but{' '}
          <b>
            {number(silent)} of them {silent === 1 ? 'sends' : 'send'} no heartbeats
          </b>
        </>
      )}
      . {!seesAgents && online > 0 && `${STATUS_LAG} `}
      {dead > 0 && (
        <a href={to('machines', { q: `${STATUS}=dead` })}>
          {count(dead, 'machine')} {dead === 1 ? 'is' : 'are'} dead.
        </a>
      )}{' '}
      {failing > 0 && <b>Services fail on {count(failing, 'machine')}.</b>}
    </>
  )
}
