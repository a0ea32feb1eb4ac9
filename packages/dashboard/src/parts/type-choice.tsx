/**
 * Chooses a known type of resources, or names a new one.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import type { Described } from '../model/resource-fields.ts'

export function TypeChoice({
  types,
  value,
  onChange,
}: {
  readonly types: readonly Described[]
  readonly value: string
  readonly onChange: (type: string) => void
}): ReactNode {
  const [isNew, setNew] = useState(!types.some(({ type }) => type === value))
  return (
    <>
      <label>
        Type
        <select
          value={isNew ? '' : value}
          onChange={({ target }) => {
            setNew(target.value === '')
            onChange(target.value)
          }}
        >
          {types.map(({ type }) => (
            <option key={type}>{type}</option>
          ))}
          <option value="">a new type…</option>
        </select>
      </label>
      {isNew && (
        <label>
          Name of the new type
          <input
            required
            spellCheck={false}
            autoCapitalize="none"
            value={value}
            onChange={({ target }) => onChange(target.value)}
          />
        </label>
      )}
    </>
  )
}
