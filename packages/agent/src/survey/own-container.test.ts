import { expect, test } from 'vitest'
import { ProcTree } from '../testing/proc-tree.ts'
import { isInContainer } from './own-container.ts'
import { procReader } from './proc-reader.ts'

const OWN_NETWORK = ['somaxconn', 'rmem_max']
const HOST_NETWORK = [...OWN_NETWORK, 'dev_weight', 'netdev_budget', 'netdev_max_backlog']
const HOST_PIDS = 'pid:[4026531836]'
const OWN_PIDS = 'pid:[4026532201]'

type Row = [
  what: string,
  system: { settings?: readonly string[]; pids?: string; marker?: string },
  answer: boolean | undefined,
]

const HOST = { settings: HOST_NETWORK, pids: HOST_PIDS }
const SHARED_PIDS = { settings: OWN_NETWORK, pids: HOST_PIDS }

test.for<Row>([
  ['a host that hides all other processes', HOST, false],
  ['a pod, or LXC without systemd', { settings: OWN_NETWORK, pids: OWN_PIDS }, true],
  ['Docker with --pid host', { ...SHARED_PIDS, marker: '.dockerenv' }, true],
  ['Podman with --pid host', { ...SHARED_PIDS, marker: 'run/.containerenv' }, true],
  ['a pod with hostPID, or ip netns exec', SHARED_PIDS, undefined],
  ['Kata, or a container with the host network', { ...HOST, pids: OWN_PIDS }, undefined],
  ['a container that is a virtual machine', { ...HOST, marker: 'run/.containerenv' }, undefined],
  ['a container that systemd has noticed', { ...HOST, marker: 'run/systemd/container' }, undefined],
  ['one global setting', { ...HOST, settings: [...OWN_NETWORK, 'netdev_budget'] }, undefined],
  ['a hidden /proc/sys', { pids: OWN_PIDS }, undefined],
  ['an unreadable PID namespace', { settings: OWN_NETWORK }, undefined],
  ['a system without /proc', {}, undefined],
])('judges %s', ([, { settings = [], pids, marker }, answer]) => {
  using tree = new ProcTree()
  for (const name of settings) tree.write(`proc/sys/net/core/${name}`, '1\n')
  if (pids !== undefined) tree.link('proc/self/ns/pid', pids)
  if (marker !== undefined) tree.write(marker, '')

  const files = { proc: procReader(`${tree.root}/proc`), root: procReader(tree.root) }

  expect(isInContainer(files)).toBe(answer)
})
