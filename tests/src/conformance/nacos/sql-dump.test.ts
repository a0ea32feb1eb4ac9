/**
 * Runs the commands of the manual that convert an SQL dump of Nacos, against MariaDB on a Unix
 * socket. Needs `jq`.
 */

import { randomBytes } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { Child, ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { COMMAND } from '../../support/run-cli.ts'
import { startServer } from '../../support/spawn-server.ts'
import { debianPackage, run } from '../programs.ts'

type Row = readonly [tenant: string, group: string, id: string, type: string, content: string]

const LIBRARIES = ['libaio1', 'liburing2', 'libpmem1', 'libndctl6', 'libdaxctl1', 'libnuma1']
const TABLE = `CREATE TABLE config_info (
  id bigint AUTO_INCREMENT PRIMARY KEY, tenant_id varchar(128), group_id varchar(128),
  data_id varchar(255), type varchar(64), content longtext) CHARSET utf8mb4 COLLATE utf8mb4_bin;`
const ROWS: readonly Row[] = [
  ['', 'DEFAULT_GROUP', 'shop.yml', 'yaml', "greeting: '你好 😀'\r\npath: C:\\new\\t\n\t\0"],
  ['dev', 'DEFAULT_GROUP', 'shop.yml', '', 'limit: 7'],
  ['dev', '商店', 'rules "a\\b"', 'JSON', '[{"count": 1}]'],
  ['dev', 'G', 'large', 'properties', randomBytes(524_288).toString('hex')],
  ['public', 'G', 'both', 'text', 'new'],
]
const OUTDATED: Row = ['', 'G', 'both', 'text', 'old']

function insertOf(row: Row): string {
  const values = row.map((text) => `_utf8mb4 X'${Buffer.from(text).toString('hex')}'`)
  return `INSERT INTO config_info VALUES (NULL, ${values.join(', ')});`
}

async function commandsOfManual(): Promise<string> {
  const page = await readFile(join(ROOT, 'docs/reference/keys.md'), 'utf8')
  const [section = ''] = page.split('### An SQL dump of Nacos\n')[1]?.split('\n## ') ?? []
  return Array.from(section.matchAll(/^```sh\n(.*?)^```/gms), ([, block]) => block).join('')
}

test('the commands of the manual import every configuration with its type', async () => {
  const [server, client] = await Promise.all([
    debianPackage('mariadb-server-core', LIBRARIES),
    debianPackage('mariadb-client-core'),
  ])
  await using folder = await temporaryFolder()
  await using node = await startServer()
  const socket = join(folder.path, 'socket')
  const libraries = `${server}/usr/lib/${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`
  await using mariadb = new Child({
    program: join(server, 'usr/sbin/mariadbd'),
    args: [
      '--no-defaults',
      '--skip-networking',
      '--skip-grant-tables',
      `--user=${userInfo().username}`,
      `--basedir=${server}/usr`,
      `--datadir=${folder.path}`,
      `--socket=${socket}`,
    ],
    env: { LD_LIBRARY_PATH: libraries },
  })
  await expect.poll(() => mariadb.output, { timeout: 60_000 }).toContain('ready for connections')
  const dump = [TABLE, ...[OUTDATED, ...ROWS].map(insertOf)].join('\n')
  await writeFile(join(folder.path, 'dump.sql'), dump)
  const script = [
    `mysql() { '${client}/usr/bin/mariadb' --no-defaults --socket='${socket}' "$@"; }`,
    `rollcall() { '${process.execPath}' '${join(ROOT, COMMAND)}' "$@"; }`,
    await commandsOfManual(),
  ].join('\n')

  const output = await run(['sh', '-ec', script], {
    cwd: folder.path,
    env: { ROLLCALL_SERVER: node.url },
  })

  expect(output).toContain(`Created ${ROWS.length} keys`)
  for (const [tenant, group, dataId, type, content] of ROWS) {
    const query = new URLSearchParams({ tenant, group, dataId })
    const answer = await fetch(`${node.url}/nacos/v1/cs/configs?${query.toString()}`)
    expect(await answer.text()).toBe(content)
    expect(answer.headers.get('config-type')).toBe(type.toLowerCase() || 'yaml')
  }
})
