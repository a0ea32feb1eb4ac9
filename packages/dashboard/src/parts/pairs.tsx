import { Fragment, useState, type ReactNode } from 'react'
import { propertyDoubt, type TextDoubt } from '@rollcall/protocol'
import type { Pair } from '../model/resource-fields.ts'
import { Correction } from './correction.tsx'
import { focus } from './dom.ts'
import { TextInput, VERBATIM, type ControlledProps } from './fields.tsx'

interface PairsProps extends ControlledProps<readonly Pair[]> {
  /** The resource type, if the pairs are properties of a resource. */
  readonly type?: string
  /** Warns about a name. */
  readonly checkName?: (name: string) => TextDoubt | undefined
}

/** An editable list of names and values. */
export function Pairs({ type, checkName, value: pairs, onChange }: PairsProps): ReactNode {
  const [added, setAdded] = useState<number>()
  return (
    <>
      {pairs.map(([name, value], at) => (
        <Fragment key={at}>
          <div className="pair">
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
          {checkName?.(name) ? (
            <Correction
              subject="This property"
              check={checkName}
              value={name}
              onChange={(corrected) => onChange(pairs.with(at, [corrected, value]))}
            />
          ) : (
            <Correction
              subject={name || 'The value'}
              check={(text) => propertyDoubt(type, name, text)}
              value={value}
              onChange={(corrected) => onChange(pairs.with(at, [name, corrected]))}
            />
          )}
        </Fragment>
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
