import { accessText } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'
import { refusal, standIn } from '../../testing/stand-in.ts'

const NO_HOLD = expect.stringContaining('with a new id gets traffic')

async function setUp(options: { access?: string } = {}) {
  const registry = await openRegistry(options)
  const register = (service: string, id: string, hostname: string) =>
    registry.t.plane.register({
      ref: { env: 'default', service, id },
      facts: { hostname, addresses: [] },
    })
  await registry.t.catalog.catalog.machines.register('pay-7', { ip: '192.0.2.7' })
  register('pay', 'a', 'pay-7')
  register('web', 'b', '192.0.2.7')
  const cli = (line: string, env = {}) => registry.run(line.split(' '), { env })
  return { ...registry, register, cli }
}

test('drains a machine, and the undo leaves an earlier drain in place', async () => {
  await using s = await setUp()
  await s.cli('drain web b')

  expect(await s.cli('drain --machine pay-7')).toMatchObject({
    code: 0,
    err: [NO_HOLD],
    out: [
      'Drained 1 instance on pay-7 (192.0.2.7); 1 already drained.',
      '',
      'SERVICE  ID  ENV      RESULT',
      'pay      a   default  drained',
      'web      b   default  keeps its own drain',
    ],
  })
  const repeated = await s.cli('drain --machine pay-7 --json')
  expect(JSON.parse(repeated.out.join())).toMatchObject({ counts: { unchanged: 1, kept: 1 } })
  const { code, out } = await s.cli('undrain --machine 192.0.2.7')
  expect([code, out[0]]).toEqual([0, 'Undrained 1 instance on pay-7 (192.0.2.7); 1 still drained.'])
})

test('fails while an instance that may run on the machine gets traffic', async () => {
  await using s = await setUp()
  s.register('web', 'c', 'pay-7.example.org')

  const { code, out, err } = await s.cli('drain --machine pay-7')
  expect([code, out[0]]).toEqual([1, 'Drained 2 instances on pay-7 (192.0.2.7).'])
  expect(out[3]).toMatch(/^web +c +default +not drained +Its host name/)
  expect(err.join()).toContain('1 other instance may run on the machine')
  expect((await s.cli('drain --machine pay-7 --allow-uncertain')).code).toBe(0)
  await s.cli('drain web c')
  expect((await s.cli('drain --machine pay-7')).code).toBe(0)
})

test('fails if the token may not see or change every instance', async () => {
  const pay = { area: 'services', prefix: 'pay', may: 'write' } as const
  await using s = await setUp({
    access: accessText({
      pay: [pay],
      reader: [pay, { area: 'services', prefix: '', may: 'read' }],
    }),
  })
  s.register('web', 'c', 'pay-7')
  const drain = (who: string, flag = '') =>
    s.cli(`drain --machine pay-7${flag}`, { ROLLCALL_TOKEN: who })

  const hidden = await drain('pay')
  expect(hidden.code).toBe(1)
  expect(hidden.err.join()).toMatch(/matched only by hostname.*add --allow-hidden/)
  expect((await drain('pay', ' --allow-hidden')).code).toBe(0)
  const refused = await drain('reader', ' --allow-hidden')
  expect(refused.code).toBe(1)
  expect(refused.err.join()).toContain('failed for 1 instance')
})

test('fails while the node may lack instances, whatever is allowed', async () => {
  await using s = await setUp()
  s.t.plane.core.completeness.startOver(s.t.plane.core.time.nowMs())
  const { code, err } = await s.cli('drain --machine pay-7 --allow-hidden --allow-uncertain')
  expect([code, err.join()]).toEqual([1, expect.stringContaining('starting or cut off')])
})

test('warns if the drain leaves the consumers of a service without an instance', async () => {
  await using s = await setUp()
  await s.t.api('GET /services/pay')
  expect((await s.cli('drain --machine pay-7')).err.join()).toContain('pay has no instance up now')
})

test('a repeated drain and the undo list each instance, and warn only of new ids', async () => {
  await using s = await setUp()
  await s.t.api('GET /services/pay')
  await s.cli('drain --machine pay-7')

  const repeated = await s.cli('drain --machine pay-7')
  const undone = await s.cli('undrain --machine pay-7')

  expect(repeated.out[0]).toBe('Drained 0 instances on pay-7 (192.0.2.7); 2 already drained.')
  expect(repeated.out).toContain('pay      a   default  already drained')
  expect(undone.out[0]).toBe('Undrained 2 instances on pay-7 (192.0.2.7).')
  expect(undone.out).toContain('pay      a   default  undrained')
  expect([...repeated.err, ...undone.err]).toEqual([NO_HOLD])
})

test('names a machine once if only its IP address is known', async () => {
  await using s = await setUp()
  s.register('web', 'c', '192.0.2.8')

  expect((await s.cli('drain --machine 192.0.2.8')).out[0]).toBe('Drained 1 instance on 192.0.2.8.')
})

test('looks for a remaining instance in the env of the drained one', async () => {
  await using s = await setUp()
  s.register('cart', 'c', 'pay-8')
  s.t.plane.register({
    ref: { env: 'lab', service: 'cart', id: 'd' },
    facts: { hostname: 'pay-7', addresses: [] },
  })
  await s.t.api('GET /services/cart?env=lab')

  expect((await s.cli('drain --machine pay-7')).err.join()).toContain('cart has no instance up now')
})

test.each(['--machine pay-7', 'web c-mirror-3f9c01d2e4b7'])(
  '"drain %s" warns of a mirror’s copy, and its undo does not',
  async (target) => {
    await using s = await setUp()
    s.register('web', 'c-mirror-3f9c01d2e4b7', 'pay-7')

    expect((await s.cli(`drain ${target}`)).err.at(-1)).toContain(
      "web c-mirror-3f9c01d2e4b7 is a mirror's copy",
    )
    expect((await s.cli(`undrain ${target}`)).err).toEqual([])
  },
)

test.each(['--allow-hidden', '--allow-uncertain', '--only-writable'])(
  '%s needs --machine',
  async (flag) => {
    await using s = await setUp()

    expect(await s.cli(`drain pay a ${flag}`)).toMatchObject({
      code: 0,
      err: [expect.stringContaining(`${flag} has no effect`)],
    })
  },
)

test.each([
  ['undrain --machine pay-7 --allow-uncertain', 2, '--allow-uncertain'],
  ['drain --machine pay-8', 3, 'check the name'],
  ['undrain --machine pay-8', 3, 'check the name'],
  ['drain --machine 127.0.0.1', 2, 'give the hostname'],
  ['drain --machine=', 2, 'is empty'],
  ['drain --machine pay-7 --env lab', 2, 'all envs'],
  ['drain --machine pay-7 --zone z1', 2, 'all envs'],
  ['drain pay a --machine pay-7', 2, 'either'],
  ['drain pay a --hold 1h', 2, 'need --machine'],
  ['drain pay a --reason x', 2, 'need --machine'],
  ['drain --machine pay-7 --hold 91d', 2, '--hold must be'],
  ['drain --machine pay-7 --reason=', 2, '--reason must'],
  ['drain pay', 2, 'either'],
  ['undrain', 2, 'either'],
])('"%s" exits with %i and changes nothing', async (line, exitCode, text) => {
  await using s = await setUp()
  const { revision } = s.t.plane
  const { code, err } = await s.cli(line)
  expect([code, err.join(), s.t.plane.revision]).toEqual([
    exitCode,
    expect.stringContaining(text),
    revision,
  ])
})

test('says that a node of an earlier release has changed nothing', async () => {
  await using old = await standIn(() => refusal(404, 'route_not_found'))
  const { code, err } = await run(['drain', '--machine', 'pay-7', '--server', old.url])
  expect([code, err]).toEqual([1, [expect.stringMatching(/before 0\.7\.0.*nothing was changed/)]])
})

test('says that a node of 0.7.0 has no holds', async () => {
  await using old = await standIn(() =>
    refusal(400, 'invalid_argument', 'Unknown parameter holdMs.'),
  )
  const { code, err } = await run(['drain', '--machine', 'a', '--hold', '1h', '--server', old.url])
  expect([code, err]).toEqual([1, [expect.stringMatching(/before 0\.8\.0.*nothing was changed/)]])
})

test('a hold drains a new id, and the doctor and explain say why', async () => {
  await using s = await setUp()

  const { code, out, err } = await s.cli('drain --machine pay-7 --hold 4h --reason kernel')
  s.register('web', 'new', 'pay-7')

  expect([code, err]).toEqual([0, []])
  expect(out[1]).toMatch(/^pay-7 is drained since .* with a hold until /)
  expect((await s.cli('explain web new')).out.join()).toMatch(/the machine "pay-7".*"kernel".*hold/)
  const doctor = await s.cli('doctor --ignore clocks')
  expect(doctor.code).toBe(0)
  expect(doctor.err.join()).toMatch(
    /pay-7 is drained since .* for "kernel" \(3 instances\), with a hold/,
  )
  expect((await s.cli('undrain --machine pay-7')).out[0]).toMatch(/^Undrained 3 instances/)
  expect((await s.cli('doctor')).err.join()).not.toContain('pay-7')
})

test('a reboot leaves the hold for a bad disk, and a plain undo names each hold that it ends', async () => {
  await using s = await setUp()
  await s.cli('drain --machine pay-7 --hold 30d --reason disk')
  const reboot = () => s.cli('drain --machine pay-7 --hold 4h --reason kernel')

  expect((await reboot()).out.slice(1, 3).join()).toMatch(/"disk".*"kernel"/)
  expect(await s.cli('undrain --machine pay-7 --reason kernel')).toMatchObject({
    code: 0,
    out: expect.arrayContaining([
      'Undrained 0 instances on pay-7 (192.0.2.7); 2 still drained.',
      expect.stringMatching(/^Ended the hold for "kernel", which was set until /),
    ]),
    err: [expect.stringMatching(/"disk".*stays in force, since it has another reason\.$/)],
  })
  expect((await s.cli('undrain --machine pay-7 --reason=')).code).toBe(0)
  await reboot()
  const { out } = await s.cli('undrain --machine pay-7')
  expect(out.slice(0, 3).join()).toMatch(/^Undrained 2 .*Ended .*"disk".*Ended .*"kernel"/)
})

test('the hold of an address outlasts --all-holds, and doctor shows its name', async () => {
  await using s = await setUp()
  s.t.plane.register({
    ref: { env: 'default', service: 'pay', id: 'c' },
    facts: { hostname: 'pay-9', addresses: ['http://192.0.2.9:80'] },
  })
  await s.cli('drain --machine 192.0.2.9 --hold 4h')

  const { out, err } = await s.cli('undrain --machine pay-9 --all-holds')
  expect(out[0]).toBe('Undrained 0 instances on pay-9; 1 still drained.')
  expect(err.join()).toMatch(/stays in force, since .* another name or address; "rollcall doctor"/)
  expect((await s.cli('doctor --ignore clocks')).err.join()).toContain('192.0.2.9 is drained')
})

test("an undo says how to end another principal's hold", async () => {
  await using s = await setUp()
  const hold = { principal: 'bob', holdMs: 3_600_000 }
  await s.t.planes.machineInstances.log.begin('pay-7', hold)

  const adviceFor = async (name: string) => (await s.cli(`undrain --machine ${name}`)).err.join()
  expect(await adviceFor('pay-7')).toMatch(/; --all-holds ends it\.$/)
  expect(await adviceFor('192.0.2.7')).toMatch(/; --all-holds ends it, with --machine pay-7\.$/)
})

test('says that a node of 0.8.0 cannot end a single hold', async () => {
  await using old = await standIn(() => refusal(400, 'invalid_argument', 'Unknown: reason'))
  const args = ['undrain', '--machine', 'a', '--reason', 'kernel', '--server', old.url]
  expect(await run(args)).toMatchObject({ code: 1, err: [expect.stringContaining('before 0.9.0')] })
})

test('fails if the hold cannot be stored, and drains nevertheless', async () => {
  await using s = await setUp()
  s.t.plane.registerSelf({ addresses: [], version: '0.7.0' })

  const { code, out, err } = await s.cli('drain --machine pay-7 --hold 4h')

  expect([code, out[0]]).toEqual([1, 'Drained 2 instances on pay-7 (192.0.2.7).'])
  expect(err.join()).toMatch(/The hold was not stored.*upgrade all nodes/)
})

test('a team drains and holds only its own instances', async () => {
  const rules = [
    { area: 'services', prefix: 'pay', may: 'write' },
    { area: 'services', prefix: '', may: 'read' },
  ] as const
  await using s = await setUp({ access: accessText({ pay: [...rules] }) })
  s.register('infra.machine', 'pay-7', 'pay-7')
  s.register('sshd', 'c', 'pay-7')
  const asTeam = (line: string) => s.cli(`${line} --machine pay-7`, { ROLLCALL_TOKEN: 'pay' })

  expect((await asTeam('drain')).err.join()).toContain('add --only-writable')
  expect((await asTeam('drain --only-writable --hold 1h')).code).toBe(0)
  expect(await asTeam('undrain --only-writable')).toMatchObject({ code: 0, err: [] })
})

test('warns of an address that the agent does not confirm', async () => {
  await using s = await setUp()
  s.t.plane.register({
    ref: { env: 'default', service: 'infra.machine', id: 'pay-7' },
    facts: { addresses: [], metadata: { addresses: '192.0.2.9' } },
  })

  expect((await s.cli('drain --machine pay-7')).err[0]).toContain(
    'inventory has 192.0.2.7 for pay-7',
  )
})

test.each([
  { ids: ['box', 'box:81'], drained: 'box', warns: true },
  { ids: ['box', 'box:81'], drained: 'box:81', warns: true },
  { ids: ['box'], drained: 'box', warns: false },
  { ids: ['box:80', 'box:81'], drained: 'box:80', warns: false },
  { ids: ['box', 'box:81', 'box-1'], drained: 'box-1', warns: false },
])(
  'the drain of $drained among $ids warns of a traded id: $warns',
  async ({ ids, drained, warns }) => {
    await using s = await setUp()
    for (const id of ids) s.register('cart', id, 'box')

    expect((await s.cli(`drain cart ${drained}`)).err.join().includes('its own id')).toBe(warns)
  },
)
