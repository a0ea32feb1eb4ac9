import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { COMMAND_EDITION, fileNameOf, FORMATS, SERVER_EDITION, type Build } from './editions.ts'
import { nfpmConfig, scriptOf, SCRIPTS } from './system-package.ts'

const SERVER: Build = {
  edition: SERVER_EDITION,
  version: '1.2.3',
  revision: '4',
  maintainer: 'Jo Doe <jo@example.org>',
  architecture: 'arm64',
  glibc: '2.34',
  folder: '/contents',
}

function pathsOf(build: Build): string[] {
  const { contents } = nfpmConfig(build, '/scripts') as { contents: { dst: string }[] }
  return contents.map(({ dst }) => dst)
}

test('each format has its usual file name', () => {
  expect(FORMATS.map((format) => fileNameOf(SERVER, format))).toEqual([
    'rollcall-server-1.2.3-4-linux-arm64.tar.gz',
    'rollcall-server_1.2.3-4_arm64.deb',
    'rollcall-server-1.2.3-4.aarch64.rpm',
  ])
})

test('only the two commands are on the PATH, and no folder with data or secrets is listed', () => {
  const paths = pathsOf(SERVER)
  expect(paths.filter((path) => path.includes('/bin/'))).toEqual([
    '/usr/bin/rollcall',
    '/usr/bin/raftd',
  ])
  expect(paths.filter((path) => /^\/(var|etc\/rollcall)/.test(path))).toEqual([])
})

test("only the server's package has the node's unit, and each rpm excludes the other", () => {
  const agent = { ...SERVER, edition: COMMAND_EDITION }
  expect(pathsOf(SERVER)).toContain('/usr/lib/systemd/system/rollcall.service')
  expect(pathsOf(agent)).not.toContain('/usr/lib/systemd/system/rollcall.service')
  expect(nfpmConfig(SERVER, '/scripts')).toHaveProperty('overrides.rpm.conflicts', ['rollcall'])
  expect(nfpmConfig(agent, '/scripts')).toHaveProperty('overrides.rpm.conflicts', [
    'rollcall-server',
  ])
})

test.for([SERVER_EDITION, COMMAND_EDITION])('$name has its own file for needrestart', (edition) => {
  expect(pathsOf({ ...SERVER, edition })).toContain(`/etc/needrestart/conf.d/${edition.name}.conf`)
})

test.each(SCRIPTS)('%s is a valid script, which starts no unit', (name) => {
  const script = scriptOf(name, SERVER_EDITION)
  expect(spawnSync('sh', ['-n'], { input: script }).status).toBe(0)
  expect(script).not.toMatch(/^\s*systemctl (start|enable|(try-)?restart)/m)
})

test.for([SERVER_EDITION, COMMAND_EDITION])(
  '$name has a maintainer, a long description and changelogs',
  (edition) => {
    const build = { ...SERVER, edition }
    expect(nfpmConfig(build, '/scripts')).toMatchObject({
      maintainer: SERVER.maintainer,
      description: expect.stringMatching(/^.{1,79}(\n.{1,78}){2,}$/) as string,
    })
    for (const name of ['changelog.gz', 'changelog.Debian.gz'])
      expect(pathsOf(build)).toContain(`/usr/share/doc/${edition.name}/${name}`)
  },
)
