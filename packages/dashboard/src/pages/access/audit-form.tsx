/**
 * The filters of the audit log. They apply on Enter, since each search reads the files of all nodes.
 *
 * @module
 */

import { originalName, type AuditArea } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { localTime, universalTime, type AuditParams } from '../../model/audit.ts'
import { refine } from '../../parts/route.ts'
import { optionsOf } from '../../parts/text.tsx'

interface AuditFormProps {
  readonly params: AuditParams
  readonly onSearch: () => void
}

const KINDS: Readonly<Record<AuditArea | '', string>> = {
  '': 'start of any name',
  services: 'one service',
  keys: 'one key',
  namespaces: 'one namespace',
}

export function AuditForm({ params, onSearch }: AuditFormProps): ReactNode {
  const { person, name = '', area = '', env = '', since = '', until = '', refused = '' } = params
  const search = (form: FormData): void => {
    const typed = (field: keyof AuditParams): string => form.get(field) as string
    refine({
      person: typed('person').trim(),
      name: typed('name'),
      area: typed('area'),
      env: typed('area') === area ? env : '',
      since: universalTime(typed('since')),
      until: universalTime(typed('until')),
      refused: typed('refused'),
      cursor: '',
    })
    onSearch()
  }
  return (
    <form
      className="search-form"
      role="search"
      onSubmit={(event) => {
        event.preventDefault()
        search(new FormData(event.currentTarget))
      }}
    >
      <label>
        Person
        <input name="person" defaultValue={person} placeholder="user, principal, token" />
      </label>
      <label>
        Name
        <input name="name" defaultValue={area === 'services' ? originalName(name) : name} />
      </label>
      <label>
        Match
        <select name="area" defaultValue={area}>
          {optionsOf(KINDS)}
        </select>
      </label>
      <Time label="From" name="since" time={since} />
      <Time label="To" name="until" time={until} />
      <label>
        Result
        <select name="refused" defaultValue={refused}>
          <option value="">any</option>
          <option value="true">only refusals</option>
        </select>
      </label>
      <button className="primary">Search</button>
    </form>
  )
}

function Time({
  label,
  name,
  time,
}: Readonly<Record<'label' | 'name' | 'time', string>>): ReactNode {
  return (
    <label>
      {label}
      <input
        type="datetime-local"
        step={1}
        max="9999-01-01T00:00:00"
        name={name}
        defaultValue={localTime(time)}
      />
    </label>
  )
}
