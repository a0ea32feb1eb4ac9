import { useState, type ReactNode } from 'react'
import type { Pair } from '../model/resource-fields.ts'
import { focus } from './dom.ts'
import { TextInput, VERBATIM, type ControlledProps } from './fields.tsx'

/** An editable list of names and values. */
export function Pairs({ value: pairs, onChange }: ControlledProps<readonly Pair[]>): ReactNode {
  const [added, setAdded] = useState<number>()
  return (
    <>
      {pairs.map(([name, value], at) => (
        <div key={at} className="pair">
          <TextInput
            aria-label={`Name ${at + 1}`}
            placeholder="name"
            ref={at === added ? focus : undefined}
            value={name}
            onChange={(typed) => onChange(pairs.with(at, [typed, value]))}
          />
          <textarea
            {...VERBATIM}
            aria-label={`Value ${at + 1}`}
            placeholder="value"
            rows={Math.min(value.split('\n').length, 6)}
            value={value}
            onChange={({ target }) => onChange(pairs.with(at, [name, target.value]))}
          />
          <button
            type="button"
            aria-label={`Remove ${name || at + 1}`}
            onClick={() => onChange(pairs.toSpliced(at, 1))}
          >
            Remove
          </button>
        </div>
      ))}
      <button
        type="button"
        onClick={() => {
          setAdded(pairs.length)
          onChange([...pairs, ['', '']])
        }}
      >
        Add a property
      </button>
    </>
  )
}
