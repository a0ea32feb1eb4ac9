import { RegistryError } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { Announcer } from './announcer.ts'
import { machineWith, registrationsOf, socketOn, surveyOf } from './testing/surveys.ts'

test('the table omits what the registry has rejected', async () => {
  const lines: string[] = []
  const announcer = new Announcer({
    print: (line) => lines.push(line),
    table: (_headings, rows) => rows.map(([, id]) => `row ${id}`),
    log: silentLog,
    lookAt: '',
  })
  const survey = surveyOf([socketOn(80), socketOn(81)])
  const appeared = registrationsOf(survey)
  const settled = Promise.resolve()
  announcer.changes(
    { survey, appeared, changed: [], gone: [], turned: [] },
    { settled: () => settled },
  )
  for (const one of appeared.slice(0, 2)) announcer.lost(one, new RegistryError('forbidden', 'No.'))
  await settled
  expect(lines.filter((line) => line.startsWith('row'))).toEqual(['row box:81'])
})

test('says once that a program has its own registration, and when it is listed after all', () => {
  const lines: string[] = []
  const announcer = new Announcer({
    print: (line) => lines.push(line),
    table: () => [],
    log: silentLog,
    lookAt: '',
  })
  const details = { displacement: 'provisional' }
  const refusal = new RegistryError('already_exists', 'No.', { details })
  for (const one of registrationsOf(surveyOf([socketOn(80)])).slice(1)) {
    announcer.lost(one, refusal)
    announcer.lost(one, refusal)
    announcer.registered(one)
    announcer.registered(one)
  }
  expect(lines).toEqual([
    '= api box:80 tcp://192.0.2.5:80 is left to another registration of the program',
    '+ api box:80 tcp://192.0.2.5:80',
  ])
})

test('says when --networks begins or ceases to match no address', async () => {
  const lines: string[] = []
  const announcer = new Announcer({
    print: (line) => lines.push(line),
    table: () => [],
    log: silentLog,
    lookAt: '',
  })
  const settled = Promise.resolve()
  const change = (interfaces: string): string[] => {
    const survey = { ...surveyOf([]), machine: machineWith(interfaces, 'eth0') }
    const changed = registrationsOf(survey)
    announcer.changes(
      { survey, appeared: [], changed, gone: [], turned: [] },
      { settled: () => settled },
    )
    return lines.splice(0)
  }
  change('eth1 10.9.0.1/24')
  await settled
  expect(lines.splice(0).join()).toContain('matches no address')
  expect(change('eth1 10.9.0.2/24')).toEqual([])
  expect(change('eth0 10.0.0.1/24')).toEqual(['Offered to callers: 10.0.0.1'])
  expect(change('eth1 10.9.0.1/24').join()).toContain('matches no address')
})
