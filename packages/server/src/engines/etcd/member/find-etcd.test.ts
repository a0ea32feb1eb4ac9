import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { findEtcd } from './find-etcd.ts'

/** Creates folders that contain programs named `etcd`, which print a version. */
function setUp() {
  const root = mkdtempSync(join(tmpdir(), 'rollcall-find-'))
  onTestFinished(() => {
    rmSync(root, { recursive: true, force: true })
  })
  const install = (name: string, version: string) => {
    const folder = join(root, name)
    mkdirSync(folder)
    const file = join(folder, 'etcd')
    writeFileSync(file, `#!/bin/sh\necho "etcd Version: ${version}"\necho "Git SHA: 0"\n`)
    chmodSync(file, 0o755)
    return folder
  }
  const find = (options: Partial<Parameters<typeof findEtcd>[0]>) => {
    const fits = () => Promise.resolve(true)
    return findEtcd({ configured: undefined, path: '', folders: [], fits, ...options })
  }
  return { root, install, find }
}

test('prefers the configured program, then PATH, then the other folders', async () => {
  const { root, install, find } = setUp()
  const [own, first, second] = ['3.6.4', '3.5.16', '3.4.23'].map((version) =>
    install(version, version),
  )
  const path = `${root}/none::${first}`
  const folders = [second ?? '']
  const configured = `${own}/etcd`
  expect(await find({ configured, path, folders })).toEqual({ path: configured, version: '3.6.4' })
  expect(await find({ path, folders })).toEqual({ path: `${first}/etcd`, version: '3.5.16' })
  expect(await find({ folders })).toMatchObject({ version: '3.4.23' })
})

test('skips releases that are too old, and names them if there is no other', async () => {
  const { install, find } = setUp()
  const [old, good] = ['3.3.25', '3.7.0'].map((version) => install(version, version))
  expect(await find({ path: `${old}:${good}` })).toMatchObject({ version: '3.7.0' })
  await expect(find({ path: `${old}` })).rejects.toMatchObject({
    code: 'unavailable',
    message: `No supported release of etcd was found (${old}/etcd is 3.3.25). Download etcd 3.6 from https://github.com/etcd-io/etcd/releases, and put it on the PATH or set --etcd-bin to its path.`,
  })
})

test('prefers a program that fits the data, and then a tested release', async () => {
  const { install, find } = setUp()
  const path = ['3.8.0', '3.6.4', '3.4.23'].map((version) => install(version, version)).join(':')
  const chosen = async (...fitting: readonly string[]) =>
    (await find({ path, fits: ({ version }) => Promise.resolve(fitting.includes(version)) }))
      .version
  expect(await chosen('3.8.0', '3.6.4', '3.4.23')).toBe('3.6.4')
  expect(await chosen('3.4.23')).toBe('3.4.23')
  expect(await chosen('3.8.0')).toBe('3.8.0')
})

test('returns a program that does not fit if it is configured, or if none fits', async () => {
  const { install, find } = setUp()
  const [path = '', own] = ['3.6.4', '3.8.0'].map((version) => install(version, version))
  const fits = () => Promise.resolve(false)
  expect(await find({ path, fits })).toMatchObject({ version: '3.6.4' })
  expect(await find({ path, fits, configured: `${own}/etcd` })).toMatchObject({ version: '3.8.0' })
})

test('advises the included etcd if it is no candidate, and a reinstallation if it is gone', async () => {
  const { root, install, find } = setUp()
  const included = `${install('libexec', '3.6.4')}/etcd`
  await expect(find({ included })).rejects.toThrow(`or set --etcd-bin to ${included} `)
  await expect(find({ included: `${root}/etcd`, folders: [root] })).rejects.toThrow(
    `${root}/etcd is missing or does not run; install the package`,
  )
})

test('ignores relative entries of PATH', async () => {
  const { install, find } = setUp()
  const path = relative(process.cwd(), install('near', '3.5.16'))
  await expect(find({ path })).rejects.toThrow('The program etcd was not found')
})

test('rejects a configured path without a usable program, even if PATH has one', async () => {
  const { root, install, find } = setUp()
  const path = install('good', '3.5.16')
  const old = install('old', '3.3.25')
  writeFileSync(join(root, 'text'), 'no program')
  for (const configured of [`${root}/none`, `${root}/text`, root, `${old}/etcd`, '']) {
    await expect(find({ configured, path })).rejects.toMatchObject({ code: 'invalid_argument' })
  }
})
