import { readFileSync } from 'node:fs'
import { RESYNC_REASONS, REMOVAL_REASONS, VERDICTS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { NOT_A_CLUSTER } from '../testing/bad-input/bad-catalog-rows.ts'
import { memoryAudit, grantShards, openWatch, operationsOf, setUpApp } from '../testing/index.ts'
import { newSession } from '../testing/routes/sound-calls.ts'
import { openEvents } from '../testing/connections/watch-reader.ts'

const text = readFileSync(new URL('../../../../docs/reference/http.md', import.meta.url), 'utf8')

/** Routes that openapi.json does not describe. */
const UNDESCRIBED = ['GET /docs', 'GET /openapi.json']

interface Section {
  readonly operation: string
  readonly body: string
}

const sections = text
  .split(/^#{2,3} /m)
  .map((section): Section => {
    const [heading = '', ...lines] = section.split('\n')
    return { operation: heading.replaceAll('`', ''), body: lines.join('\n') }
  })
  .filter(({ operation }) => /^[A-Z]+ \//.test(operation))

test('docs/reference/http.md has exactly the routes of openapi.json', async () => {
  await using t = await setUpApp()
  const described = (await operationsOf(t.app)).map(({ name }) => name)
  const documented = sections.map(({ operation }) => operation)
  expect(documented.sort()).toEqual([...described, ...UNDESCRIBED].sort())
})

test('it has every verdict and every reason', () => {
  for (const word of [...VERDICTS, ...REMOVAL_REASONS, ...RESYNC_REASONS]) {
    expect(text).toContain(`\`${word}\``)
  }
})

test('its examples work', async () => {
  await using t = await setUpApp({ auditLog: memoryAudit() })
  const { port } = await t.listen()
  t.cluster.hidesOthers = true
  const { id: session } = await newSession(t)
  let lease = ''
  let token = ''
  let inc = ''
  let change = ''
  let backup = ''
  for (const { operation, body } of sections) {
    const command = /^```sh\n(curl .*)\n```$/m.exec(body)?.[1]
    expect([operation, command]).toEqual([operation, expect.any(String)])
    const { method, url, headers, data } = parseCurl(
      (command ?? '')
        .replace('$LEASE', lease)
        .replace('$SESSION', session)
        .replace('$CHANGE', change)
        .replace('$TOKEN', token)
        .replace('$INC', inc),
    )
    const pattern = operation.replace(/\{(key|path)\}/, '[^?]+').replaceAll(/\{\w+\}/g, '[^/?]+')
    expect(`${method} ${url}`).toMatch(new RegExp(`^${pattern}(\\?|$)`))
    if (operation.endsWith('/watch')) {
      await using watch = await openWatch(port, url.split('?')[1] ?? '')
      expect((await watch.next()).event).toBe('snapshot')
      continue
    }
    if (operation.endsWith('/overview')) {
      await using overview = await openEvents(port, '/overview')
      expect((await overview.next()).event).toBe('status')
      continue
    }
    if (operation.endsWith('/adopt')) await t.sentinelMachine()
    const answer = await t.ask(`${method} ${url}`, {
      headers,
      ...(data !== undefined && { body: data === '@backup.ndjson' ? backup : data }),
    })
    if (operation.endsWith(' /registry/v1/leases') && method === 'POST') {
      lease = String(answer.body['id'])
    }
    if (operation === 'DELETE /registry/v1/leases/{id}')
      lease = String((await t.catalog.catalog.leases.grant({ ttlMs: 30_000 })).id)
    if (/\/(acquire|campaign)$/.test(operation)) token = String(answer.body['token'])
    if (operation.startsWith('PUT ') && operation.endsWith('/{member}')) {
      inc = String(answer.body['inc'])
      token = String(await grantShards(t, 'fetchers'))
    }
    if (operation.endsWith('/resource-changes'))
      change = (answer.body['changes'] as { id: string }[])[0]?.id ?? ''
    if (operation.endsWith('/backup')) backup = answer.text
    const isRefused = NOT_A_CLUSTER.has(operation)
    expect(`${operation} ${answer.status}`).toMatch(isRefused ? / 409$/ : / 20[014]$/)
  }
})

interface Curl {
  readonly method: string
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  readonly data: string | undefined
}

/** Parses the few options that the examples use. */
function parseCurl(command: string): Curl {
  const words = [...command.matchAll(/(?:'[^']*'|[^\s'])+/g)].map(([word]) =>
    word.replaceAll(/'|^"|"$/g, ''),
  )
  const after = (option: string) =>
    words.includes(option) ? words[words.indexOf(option) + 1] : undefined
  const [name, value] = (after('-H') ?? '').split(': ')
  const at = words.find((word) => word.startsWith('http://127.0.0.1:7070')) ?? ''
  return {
    method: after('-X') ?? 'GET',
    url: at.replace('http://127.0.0.1:7070', ''),
    headers: name && value ? { [name.toLowerCase()]: value } : {},
    data: after('-d') ?? after('--data-binary'),
  }
}
