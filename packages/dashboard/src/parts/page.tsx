/**
 * The building blocks of a page.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import { Fragment, useEffect, useRef, useState, type ComponentProps, type ReactNode } from 'react'
import { inPageTerms } from '../model/page-terms.ts'
import { Select } from './fields.tsx'
import { refine, route, type Params } from './route.ts'
import { Sentence } from './text.tsx'

interface PageProps {
  readonly title: string
  /** Breadcrumb links to the parent pages. */
  readonly above?: ReactNode
  /** A sentence below the title that summarises the state. */
  readonly lead?: ReactNode
  readonly error?: Error | undefined
  readonly actions?: ReactNode
  readonly aside?: ReactNode
  readonly children?: ReactNode
}

export function Page({
  title,
  above,
  lead,
  error,
  actions,
  aside,
  children,
}: PageProps): ReactNode {
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    if (route.value.visit === 0) return
    scrollTo(0, 0)
    heading.current?.focus({ preventScroll: true })
  }, [])
  useEffect(() => {
    document.title = `${title} · Rollcall`
  }, [title])
  return (
    <>
      <div className="head">
        <div>
          {above && <p className="above">{above}</p>}
          <h1 ref={heading} tabIndex={-1}>
            <bdi>{title}</bdi>
          </h1>
        </div>
        <p className="lead">{lead}</p>
        <div className="actions">{actions}</div>
      </div>
      <Failure error={error} />
      <div className="columns">
        <div className="content">{children}</div>
        {aside && <div className="aside">{aside}</div>}
      </div>
    </>
  )
}

/** On a narrow screen, hides the controls that follow it, except a primary button, until it is pressed. */
export function More({ startsOpen = false }: { readonly startsOpen?: boolean }): ReactNode {
  const [isOpen, setOpen] = useState(startsOpen)
  return (
    <button type="button" className="more" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
      {isOpen ? 'Less' : 'More'}
    </button>
  )
}

export function Failure({
  error,
}: {
  readonly error: Pick<Error, 'message'> | undefined
}): ReactNode {
  return (
    error && (
      <p className="notice" role="alert" ref={showInDialog}>
        <span>
          <Sentence text={inPageTerms(error.message)} />
        </span>
      </p>
    )
  )
}

/** Scrolls a message in a dialog into view, because the end of a long form may be off screen. */
function showInDialog(element: HTMLElement | null): void {
  if (element?.closest('dialog')) element.scrollIntoView({ block: 'center' })
}

/** A progress bar, labelled by `children`. Without a `value`, the bar is indeterminate. */
export function Progress({ children, ...bar }: ComponentProps<'progress'>): ReactNode {
  return (
    <label className="progress">
      {children}
      <progress {...bar} />
    </label>
  )
}

export function Card({
  title,
  children,
}: {
  readonly title: string
  readonly children: ReactNode
}): ReactNode {
  return (
    <section className="card">
      <h2>{title}</h2>
      {children}
    </section>
  )
}

/** A card with command lines, which opens on demand. */
export function CommandCard({
  title = 'On the command line',
  children,
}: {
  readonly title?: string
  readonly children: ReactNode
}): ReactNode {
  return (
    <details className="card">
      <summary>{title}</summary>
      {children}
    </details>
  )
}

/** A list of names and values. Omits entries whose value is null or undefined. */
export function Facts({ of }: { readonly of: Readonly<Record<string, ReactNode>> }): ReactNode {
  const facts = Object.entries(of).filter(([, value]) => value !== undefined && value !== null)
  return (
    <dl>
      {facts.map(([name, value]) => (
        <Fragment key={name}>
          <dt>
            <bdi>{name}</bdi>
          </dt>
          <dd>
            <bdi>{value}</bdi>
          </dd>
        </Fragment>
      ))}
    </dl>
  )
}

interface FilterProps {
  readonly label: string
  /** Returns the text to insert instead of a pasted one. `before` is the text before the caret. */
  readonly rewrite?: ((pasted: string, before: string) => string | undefined) | undefined
}

/** A field for the parameter `q` of the page. */
export function Filter({ label, rewrite }: FilterProps): ReactNode {
  const { q = '' } = route.use().params
  const onPaste: ComponentProps<'input'>['onPaste'] = (event) => {
    const { value, selectionStart, selectionEnd } = event.currentTarget
    const before = value.slice(0, selectionStart ?? 0)
    const text = rewrite?.(event.clipboardData.getData('text'), before)
    if (text === undefined) return
    event.preventDefault()
    refine({ q: `${before}${text} ${value.slice(selectionEnd ?? 0).trim()}` })
  }
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      value={q}
      onPaste={onPaste}
      onChange={({ target }) => refine({ q: target.value })}
    />
  )
}

interface ChoiceProps {
  readonly label: string
  readonly param: keyof Params
  readonly value: string
  readonly options: Iterable<string>
  /** The label of the empty option. Without it, the menu does not offer an empty option. */
  readonly all?: string
}

/** A menu for a parameter of the page. */
export function Choice({ label, param, value, options, all }: ChoiceProps): ReactNode {
  const values = [...new Set([value, ...options, ...(all ? [''] : [])])].sort()
  return (
    <Select
      aria-label={label}
      options={values.map((option) => [option, originalName(option) || all])}
      value={value}
      onChange={(chosen) => refine({ [param]: chosen })}
    />
  )
}
