import { expect, test } from 'vitest'
import type { Survey } from './registrations.ts'
import { dryRunLines, lookAtLines, reportLines } from './report.ts'
import { rulesOf } from './testing/rules.ts'
import { machineWith, registrationsOf, socketOn, surveyOf } from './testing/surveys.ts'

function report(survey: Survey) {
  return reportLines(survey, registrationsOf(survey), (headings, rows) =>
    [headings, ...rows].map((cells) => cells.join('|')),
  )
}

test('shows the machine, and its services in columns', () => {
  const sockets = [
    socketOn(80, { name: 'nginx', pid: 7, user: 'root', command: 'nginx: master' }),
    socketOn(8080, { address: '127.0.0.1', command: `/opt/api ${'x'.repeat(80)}` }),
  ]
  expect(report(surveyOf(sockets))).toEqual([
    'box: 4 cores, 8.0 GiB memory, Debian GNU/Linux 12 (bookworm), kernel 6.1.0 x64',
    'Addresses: 192.0.2.5, 2001:db8::5',
    '',
    'SERVICE|INSTANCE|BIND|PID|USER|COMMAND',
    'nginx|box:80|0.0.0.0|7|root|nginx: master',
    `api|box:8080|127.0.0.1|100|www|/opt/api ${'x'.repeat(80)}`,
  ])
})

test('limits the table on a busy machine', () => {
  const lines = report(surveyOf(Array.from({ length: 100 }, (_, at) => socketOn(at + 1))))
  expect(lines).toHaveLength(4 + 25 + 1)
  expect(lines.at(-1)).toBe('… and 75 more')
})

test('reports omitted sockets', () => {
  expect(report(surveyOf([], 2)).at(-1)).toBe(
    'Omitted 2 listening sockets whose processes the agent cannot see.',
  )
  const { machine } = surveyOf([])
  const scan = { sockets: [], withoutProcess: 0, readable: false }
  expect(report({ machine, scan }).at(-1)).toContain('no /proc/net/tcp')
})

test('shows the addresses of the registry, with one slash', () => {
  expect(lookAtLines('http://127.0.0.1:7070/')).toEqual([
    'Look at:',
    '  http://127.0.0.1:7070/ui/',
    '  http://127.0.0.1:7070/registry/v1/services',
    '  http://127.0.0.1:7070/docs',
    '  http://127.0.0.1:7070/metrics',
  ])
})

const STORAGE = 'eth0 10.0.0.1/24; eth1 10.9.0.1/24'

test.for([
  [STORAGE, 'eth0', ['Offered to callers: 10.0.0.1 (not 10.9.0.1)']],
  [STORAGE, '*', ['Offered to callers: 10.0.0.1, 10.9.0.1']],
  [
    'eth0 10.0.0.1/24 169.254.1.2/16',
    undefined,
    ['Offered to callers: 10.0.0.1 (not 169.254.1.2)'],
  ],
] as const)('says what %s offers with the networks %s', ([text, networks, lines]) => {
  const machine = machineWith(text, networks)
  expect(report({ ...surveyOf([]), machine }).slice(2, -2)).toEqual(lines)
})

function dryRun(networks?: string) {
  const sockets = [
    socketOn(80),
    socketOn(81, { address: '127.0.0.1' }),
    socketOn(82, { address: '10.9.0.1' }),
    socketOn(82, { address: '10.0.0.1' }),
    socketOn(83, { address: '10.9.0.1' }),
    socketOn(3260, { address: '10.9.0.1', name: 'tgtd' }),
  ]
  return dryRunLines({
    survey: { ...surveyOf(sockets), machine: machineWith(STORAGE, networks) },
    naming: { rules: rulesOf('match: { port: 83 }, ignore: true') },
    remote: { problem: undefined, namespaces: [] },
    table: () => [],
  }).slice(1, -2)
}

test('a dry run shows the effect of --networks', () => {
  expect(dryRun()).toEqual([])
  expect(dryRun('eth0')).toEqual([
    'Offered to callers: 10.0.0.1 (not 10.9.0.1)',
    'tgtd at port 3260 has no address in --networks, so callers get 10.9.0.1.',
  ])
  expect(dryRun('eth7')).toEqual([
    expect.stringContaining('matches no address'),
    'Offered to callers: 10.0.0.1, 10.9.0.1',
  ])
})
