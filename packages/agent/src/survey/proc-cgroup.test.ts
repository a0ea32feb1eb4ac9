import { expect, test } from 'vitest'
import { parseCgroup } from './containers.ts'

const ID = '3f'.repeat(32)
const USER = '/user.slice/user-1000.slice'

test.each([
  ['0::/system.slice/orders.service', 'orders.service'],
  ['0::/system.slice/system-orders.slice/orders@blue.service/workers', 'orders@blue.service'],
  ['0::/system.slice/_cpu.service', 'cpu.service'],
  ['4:memory:/system.slice\n1:name=systemd:/system.slice/orders.service\n0::/', 'orders.service'],
  [`0::${USER}/user@1000.service/app.slice/orders.service`, 'orders.service'],
  [`0::${USER}/user@1000.service/app.slice/vte-spawn-1.scope`, undefined],
  [`0::${USER}/user@1000.service`, undefined],
  [`0::${USER}/session-4.scope`, undefined],
  ['0::/', undefined],
  ['', undefined],
])('finds the unit in %j', (text, unit) => {
  expect(parseCgroup(`${text}\n`)).toEqual({ unit })
})

test.each([
  [`0::/system.slice/docker-${ID}.scope`, undefined],
  [`5:cpu,cpuacct:/docker/${ID}\n0::/`, undefined],
  [`0::/kubepods.slice/kubepods-pod1.slice/cri-containerd-${ID}.scope`, undefined],
  [`0::/system.slice/containerd.service/kubepods-pod1.slice:cri-containerd:${ID}`, undefined],
  [`0::/kubepods/burstable/pod1/${ID}`, undefined],
  [`0::/kubepods.slice/kubepods-pod1.slice/crio-${ID}.scope/container`, undefined],
  [`0::${USER}/user@1000.service/user.slice/libpod-${ID}.scope/container`, undefined],
  [`0::/system.slice/orders.service/libpod-payload-${ID}`, 'orders.service'],
  [`0::/machine.slice/libpod-${ID}.scope/container/system.slice/db.service`, 'db.service'],
])('finds the container in %j', (text, unit) => {
  expect(parseCgroup(`${text}\n`)).toEqual({ containerId: ID, unit })
})

test('does not take the monitor of a container for the container', () => {
  expect(parseCgroup(`0::/machine.slice/libpod-conmon-${ID}.scope\n`)).toEqual({})
})
