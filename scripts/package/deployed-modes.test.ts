/**
 * The modes and owners that the packages, the files of `deploy/` and the manual declare for data and
 * secrets. `system-scripts.test.ts` checks the folders that the scripts of the packages create.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../processes/run-step.mjs'
import { COMMAND_EDITION, SERVER_EDITION } from './editions.ts'
import { filesBelow } from './files.ts'
import { entriesOf } from './testing/fake-system.ts'

const ACCESS_SETTING =
  /^(?:User|Group|SupplementaryGroups|DynamicUser|UMask|ReadWritePaths|\w+Directory(?:Mode)?)=.*/gm

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8')

test('each unit has its own user, and other users cannot read what the unit writes', () => {
  const settings = readdirSync(join(ROOT, 'deploy/systemd')).map((unit) => [
    unit,
    read(`deploy/systemd/${unit}`).match(ACCESS_SETTING)?.toSorted(),
  ])
  expect(Object.fromEntries(settings)).toEqual({
    'rollcall.service': [
      'ReadWritePaths=/var/backups/rollcall',
      'StateDirectory=rollcall',
      'StateDirectoryMode=0700',
      'UMask=0077',
      'User=rollcall',
    ],
    'rollcall-agent.service': [
      'ReadWritePaths=-/tmp -/var/tmp',
      'UMask=0077',
      'User=rollcall-agent',
    ],
    // A node may be in the group of the fetchers, to read their metrics.
    'rollcall-sentinel-fetch.service': [
      'StateDirectory=rollcall-sentinel',
      'StateDirectoryMode=0750',
      'UMask=0027',
      'User=rollcall-sentinel',
    ],
  })
})

test("the agent's checks see the machine's home folders and temporary files", () => {
  const hiding = /^(?:ProtectHome|PrivateTmp|InaccessiblePaths|TemporaryFileSystem)=.*/gm
  expect(read('deploy/systemd/rollcall-agent.service').match(hiding)).toEqual([
    'ProtectHome=read-only',
    'PrivateTmp=no',
  ])
})

test('the configuration keeps the data and the backups in the private folders', () => {
  expect(read('deploy/rollcall.yaml').match(/^(data|backupDir): .*/gm)).toEqual([
    'data: /var/lib/rollcall',
    'backupDir: /var/backups/rollcall',
  ])
})

test.for([SERVER_EDITION, COMMAND_EDITION])(
  'only root can change the files of $name, and none of them holds data or secrets',
  (edition) => {
    for (const { dst, file_info: info } of entriesOf(edition)) {
      const { mode = 0o644, owner = 'root', group = 'root' } = info ?? {}
      expect(dst).toMatch(/^\/(usr|etc\/needrestart)\//)
      expect([dst, owner, group, mode & ~0o755]).toEqual([dst, 'root', 'root', 0])
    }
  },
)

test('the image runs as the only user who can read the data and the backups', () => {
  const dockerfile = read('deploy/docker/Dockerfile')
  expect(dockerfile.match(/\b(install -d|mkdir|chmod|chown)\b[^\\\n]*[^\\\s]/g)).toEqual([
    'install -d -m 0700 -o rollcall -g rollcall /var/lib/rollcall /var/backups/rollcall',
    'install -d /etc/rollcall',
  ])
  expect(dockerfile).toMatch(/useradd --uid 10001 --gid 10001 .* rollcall /)
  expect(dockerfile.match(/^USER .*/gm)).toEqual(['USER 10001:10001'])
})

test.for(['deploy/helm', 'deploy/kubernetes'])(
  'in %s, only the user and the group of the image can read the secrets of a pod',
  (folder) => {
    const files = filesBelow(join(ROOT, folder)).filter((path) => !path.endsWith('.json'))
    const text = files.map((path) => readFileSync(path, 'utf8')).join('\n')
    // Without `defaultMode`, Kubernetes gives the files of a volume the mode 0644.
    const volumes = text.matchAll(/^ *(?:projected|secret):.*\n(?: *defaultMode: (\d+))?/gm)
    expect(new Set([...volumes].map(([, mode]) => Number(mode)))).toEqual(new Set([0o440]))
    expect(new Set(text.match(/\b(runAsUser|runAsGroup|fsGroup): \d+/g))).toEqual(
      new Set(['runAsUser: 10001', 'runAsGroup: 10001', 'fsGroup: 10001']),
    )
  },
)

test('the commands of the manual let only the user of a unit read its secrets and backups', () => {
  const manual = read('docs/operate/production.md') + read('docs/reference/deploy.md')
  const commands = manual.match(/^(install|chmod|chown) .* \/(etc|var)\/.*/gm) ?? []
  const isPublic = (command: string) =>
    /^install -d \/etc\/\S+$|^\w+ (-m )?0644 \S*(ca\.crt|\.service)( \S+)?$/.test(command)
  expect(commands.filter((command) => !isPublic(command))).toEqual([
    'install -m 0640 -g rollcall config/* /etc/rollcall/',
    'install -m 0600 rollcall.env /etc/rollcall/',
    'install -m 0640 -g rollcall-agent agent/agent.* /etc/rollcall/',
    'install -m 0640 -g prometheus prometheus/* /etc/prometheus/rollcall/',
    'install -d -m 0700 -o rollcall -g rollcall /var/backups/rollcall',
    'install -m 0400 -o rollcall-sentinel sentinel-fetch.token /etc/rollcall/',
  ])
})
