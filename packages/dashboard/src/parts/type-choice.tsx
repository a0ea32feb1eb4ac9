/**
 * Chooses a known type of resources, or names a new one.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import type { TypeDescription } from '../model/resource-fields.ts'
import { SelectField, TextField, type ControlledProps } from './fields.tsx'

export function TypeChoice({
  types,
  value,
  onChange,
}: ControlledProps<string> & { readonly types: readonly TypeDescription[] }): ReactNode {
  const [isNew, setNew] = useState(!types.some(({ type }) => type === value))
  return (
    <>
      <SelectField
        label="Type"
        options={[...types.map(({ type }) => type), ['', 'a new type…']]}
        value={isNew ? '' : value}
        onChange={(type) => {
          setNew(type === '')
          onChange(type)
        }}
      />
      {isNew && <TextField label="Name of the new type" required {...{ value, onChange }} />}
    </>
  )
}
