/**
 * Finds services, instances, resources, keys, namespaces and Sentinel's applications at once.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import { hasCode } from '@rollcall/client/browser'
import { useState, type ReactNode } from 'react'
import { readTree } from '../live/catalog.ts'
import { roll } from '../live/roll.ts'
import { everyApp } from '../live/sentinel.ts'
import { api } from '../live/connection.ts'
import { useRead } from '../live/use-read.ts'
import { machinesOf } from '../model/machines.ts'
import { everyBelow } from '../model/tree.ts'
import { nameOf } from '../model/names.ts'
import { closeDialog, openDialog } from '../parts/dialog.tsx'
import { submitting } from '../parts/fields.tsx'
import { Failure } from '../parts/page.tsx'
import { to, toInstance, toResource } from '../parts/route.ts'

interface Hit {
  readonly name: string
  readonly kind: string
  readonly href: string
}

/** The maximum number of hits of each kind. */
const limit = 6

export function openSearch(): void {
  openDialog('Find', <Search />, { savesNothing: true })
}

function Search(): ReactNode {
  const [typed, setTyped] = useState('')
  const text = typed.trim()
  const { value: root } = useRead(() => readTree(''), [])
  const namespaces = root ? everyBelow(root) : []
  const { value: asked } = useRead(() => askNode(text), [text])
  const answer = asked?.text === text ? asked : undefined
  const best = (hits: readonly Hit[]): Hit[] =>
    hits
      .filter(({ name }) => text && name.toLowerCase().includes(text.toLowerCase()))
      .sort((left, right) => left.name.length - right.name.length)
      .slice(0, limit)
  const hits = [
    ...best(
      Array.from(roll.value?.values() ?? [], ({ env, service }) => ({
        name: originalName(service),
        kind: `service in ${originalName(env)}`,
        href: to('service', { env, service }),
      })),
    ),
    ...best(
      namespaces.map(({ path }) => ({
        name: path,
        kind: 'namespace',
        href: to('namespaces', { ns: path }),
      })),
    ),
    ...(answer?.hits ?? []),
  ]
  const openFirst = (): void => {
    if (!hits[0]) return
    closeDialog()
    location.assign(hits[0].href)
  }
  return (
    <>
      <form data-index onSubmit={submitting(openFirst)}>
        <input
          aria-label="Find"
          placeholder="A name, an address, or a part of a key"
          maxLength={128}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
      </form>
      <ul className="hits">
        {hits.map(({ name, kind, href }) => (
          <li key={href} data-index>
            <a href={href} onClick={closeDialog}>
              <bdi>{name}</bdi> <small>{kind}</small>
            </a>
          </li>
        ))}
      </ul>
      {text && answer && hits.length === 0 && <p>Nothing matches.</p>}
      <Failure error={answer?.error} />
      <button onClick={closeDialog}>Close</button>
    </>
  )
}

/**
 * Runs the searches independently, so that instances are found even if the catalog is unavailable.
 */
async function askNode(
  text: string,
): Promise<{ text: string; hits: Hit[]; error?: Error | undefined }> {
  if (text === '') return { text, hits: [] }
  const answers = await Promise.allSettled([
    findApplications(text),
    findInstances(text),
    findResources(text),
    findKeys(text),
  ])
  const hits = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
  const errors = answers.flatMap((one) => (one.status === 'rejected' ? [one.reason as Error] : []))
  // If the principal may not read an area, show no hits for that area instead of an error.
  const error = errors.find((one) => !hasCode(one, 'forbidden') && !hasCode(one, 'unauthenticated'))
  return { text, hits, error }
}

async function findInstances(text: string): Promise<Hit[]> {
  const found = (await api().findInstances(text)).slice(0, limit)
  return found.map((instance) => ({
    name: originalName(instance.id),
    kind: `instance of ${originalName(instance.service)}`,
    href: toInstance(instance),
  }))
}

async function findApplications(text: string): Promise<Hit[]> {
  const hits: Hit[] = []
  for await (const { app, matches = [] } of everyApp(text)) {
    const name = originalName(app)
    if (matches.length === 0 || name.toLowerCase().includes(text.toLowerCase()))
      hits.push({ name, kind: 'Sentinel application', href: to('application', { name: app }) })
    for (const { id, hostname } of matches) {
      const href = to('application', { name: app, tab: 'machines', q: id })
      hits.push({ name: `${hostname} ${id}`, kind: `Sentinel machine of ${name}`, href })
    }
    if (hits.length >= limit) break
  }
  return hits.slice(0, limit)
}

async function findResources(value: string): Promise<Hit[]> {
  const { hits } = await api().search({ value, mode: 'contains', limit })
  const machines = machinesOf(hits.filter(({ type }) => type === 'machine'))
  return [
    ...machines.map(({ hostname: name, resources }) => ({
      name,
      kind: `machine in ${resources.map(({ ns }) => ns).join(', ')}`,
      href: to('machine', { name }),
    })),
    ...hits
      .filter(({ type }) => type !== 'machine')
      .map((hit) => ({
        name: nameOf(hit),
        kind: `${hit.type} in ${hit.ns}`,
        href: toResource(hit),
      })),
  ]
}

async function findKeys(contains: string): Promise<Hit[]> {
  const hits: Hit[] = []
  for await (const { key: name } of api().kv.every({ contains, keysOnly: true })) {
    if (hits.push({ name, kind: 'key', href: to('key', { name }) }) === limit) break
  }
  return hits
}
