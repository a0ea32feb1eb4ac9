/**
 * The fields of forms. Their `onChange` receives the value instead of an event.
 *
 * @module
 */

import type { ComponentProps, ReactNode, SyntheticEvent } from 'react'

export interface ControlledProps<Value> {
  readonly value: Value
  readonly onChange: (value: Value) => void
}

/**
 * The options of a `select`. Each is a string that is both value and label, or a pair of the two.
 */
export type Options = Iterable<string | readonly [value: string | number, text: ReactNode]>
type InputProps = Omit<ComponentProps<'input'>, 'onChange'> & ControlledProps<string>
type SelectProps = Omit<ComponentProps<'select'>, 'onChange'> &
  ControlledProps<string> & { readonly options: Options }
type Labelled<Props> = Props & { readonly label: ReactNode }

/** Input attributes that turn off spell checking and automatic capitalisation. */
export const VERBATIM = { spellCheck: false, autoCapitalize: 'none' } as const

export function TextInput({ onChange, ...input }: InputProps): ReactNode {
  return <input {...VERBATIM} {...input} onChange={({ target }) => onChange(target.value)} />
}

/** A labelled text input. `children` are rendered after the input. */
export function TextField({ label, children, ...input }: Labelled<InputProps>): ReactNode {
  return (
    <label>
      {label}
      <TextInput {...input} />
      {children}
    </label>
  )
}

export function Select({ options, onChange, ...select }: SelectProps): ReactNode {
  return (
    <select {...select} onChange={({ target }) => onChange(target.value)}>
      {optionsOf(options)}
    </select>
  )
}

export function SelectField({ label, ...select }: Labelled<SelectProps>): ReactNode {
  return (
    <label>
      {label}
      <Select {...select} />
    </label>
  )
}

export function Checkbox(
  props: ControlledProps<boolean> & { readonly children: ReactNode },
): ReactNode {
  const { value, onChange, children } = props
  return (
    <label className="box">
      <input type="checkbox" checked={value} onChange={({ target }) => onChange(target.checked)} />
      <span>{children}</span>
    </label>
  )
}

/** The values that an input with `list={id}` offers. */
export function Suggestions(props: {
  readonly id: string
  readonly of: Iterable<string>
}): ReactNode {
  const options = Array.from(props.of, (value) => <option key={value} value={value} />)
  return <datalist id={props.id}>{options}</datalist>
}

/** Returns the children of a `select`. */
export function optionsOf(options: Options): ReactNode {
  return Array.from(options, (option) => {
    const [value, text] = typeof option === 'string' ? [option, option] : option
    return (
      <option key={value} value={value}>
        {text}
      </option>
    )
  })
}

/** Returns an `onSubmit` that keeps the browser from loading a page. */
export function submitting(
  act: (form: HTMLFormElement) => unknown,
): (event: SyntheticEvent<HTMLFormElement>) => void {
  return (event) => {
    event.preventDefault()
    act(event.currentTarget)
  }
}
