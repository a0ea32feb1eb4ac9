/**
 * The tar archive and the rpm, in a Debian without Node.js. The tests of each format run in order.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { manualCommands } from '../../../support/deployments.ts'
import { SLOWLY } from '../site.ts'
import { INCLUDED_ETCD, PackageSite, SET_UP_WITHIN_MS } from './package-site.ts'

const AS_NOBODY = 'setpriv --reuid nobody --regid nogroup --clear-groups'
const MOVED = '/srv/a b'

let site: PackageSite

const onTar = (commands: string) => site.on('tar').run(commands)
const onRpm = (commands: string) => site.on('rpm').run(commands)

beforeAll(async () => {
  site = await PackageSite.open()
  await site.build(1, ['tar.gz', 'rpm'])
  await site.build(2, ['rpm'])
  await site.boot(['tar', 'rpm'])
}, SET_UP_WITHIN_MS)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => site.printJournals())
})

afterAll(() => site[Symbol.asyncDispose]())

describe('the tar archive', () => {
  test('installs by the commands of the manual, and can be moved', async () => {
    await onTar(`cd /mnt/1; sha256sum --check SHA256SUMS
      ${manualCommands('Install the tar archive')}
      ${manualCommands('Create the users and units')}
      rollcall --version
      mv /opt/rollcall-* '${MOVED}'
      ln -sf '${MOVED}'/bin/* /usr/local/bin/`)
    expect(await onTar(`${AS_NOBODY} env -i /usr/local/bin/rollcall --version`)).toMatch(
      /^\d+\.\d+\.\d+$/,
    )
  })

  test('a copy of the launcher says that it must be a link', async () => {
    expect(await site.on('tar').shell('cp /usr/local/bin/rollcall .; ./rollcall')).toMatchObject({
      code: 126,
      stderr: expect.stringContaining('link to the command in its folder'),
    })
  })

  test('a node runs with lmdb, without privileges, and loads only its own libraries and glibc', async () => {
    await onTar(
      'systemd-run --unit node -p User=nobody -p StateDirectory=node rollcall server --data /var/lib/node',
    )
    await until('the node stores a key', () => onTar('rollcall kv put a b'), SLOWLY)
    const maps = await onTar(`cat /proc/${await site.on('tar').property('node', 'MainPID')}/maps`)
    const libraries = [...new Set(maps.match(/\/.*\.(?:so[.\d]*|node)$/gm))]
    expect(libraries).toContainEqual(expect.stringMatching(/^\/srv\/a b\/node_modules\/@lmdb\//))
    const ofGlibc = (await onTar('dpkg --listfiles libc6')).split('\n').map((path) => `/usr${path}`)
    expect(libraries.filter((path) => !path.startsWith(MOVED) && !ofGlibc.includes(path))).toEqual(
      [],
    )
  })

  test('Node.js has no path of the build, trusts the public CAs, and has its ICU data', async () => {
    expect(await onTar(`grep -rl .cache/conda '${MOVED}/node' || true`)).toBe('')
    const print = (code: string, options = '') =>
      onTar(`'${MOVED}/node/bin/node' ${options} -p '${code}'`)
    const trusts =
      'tls.getCACertificates().some((one) => /ISRG Root X1/.test(new crypto.X509Certificate(one).subject))'
    expect(await print(trusts)).toBe('true')
    expect(await print('(1234.5).toLocaleString("de")')).toBe('1.234,5')
    // OpenSSL finds the CAs of the system.
    await onTar(
      `mkdir -p /etc/ssl; '${MOVED}/node/bin/node' -p 'tls.rootCertificates[0]' > /etc/ssl/cert.pem`,
    )
    expect(await print('tls.getCACertificates("system").length > 0')).toBe('true')
  })

  test.each(['register shop --port 8080', 'lock nightly', 'work fetchers --count 1'])(
    'the program of "%s" gets the environment of the caller',
    async (command) => {
      const given = [
        'PATH=/usr/bin',
        'spring.profiles.active=a b',
        'IFS=x',
        'OPTIND=7',
        'PWD=/gone',
      ]
      const variables = given.map((variable) => `'${variable}'`).join(' ')
      // `work` would start the program again, so the program stops the command.
      const program = `sh -c 'tr "\\0" "\\n" < /proc/$$/environ; kill $PPID; exec sleep 60'`
      const { stdout } = await site
        .on('tar')
        .shell(`env -i ${variables} /usr/local/bin/rollcall ${command} -- ${program}`)
      expect(stdout.split('\n').filter((line) => !/^_?ROLLCALL_/.test(line))).toEqual(given)
    },
  )

  test('a signal to the started process reaches the program, and its exit code returns', async () => {
    const script = `
      rollcall lock signals -- sh -c 'trap "exit 7" TERM; touch ready; while :; do sleep 1; done' &
      until test -e ready; do sleep 1; done
      readlink /proc/$!/exe
      kill -TERM $!
      wait $!`
    expect(await site.on('tar').shell(script)).toMatchObject({
      code: 7,
      stdout: `${MOVED}/node/bin/node`,
    })
  })

  test('raftd runs with the included etcd', async () => {
    await onTar(
      'systemd-run --unit raftd raftd -id one -haddr 127.0.0.1:8001 -raddr 127.0.0.1:8101 /root/raftd',
    )
    const put = () => onTar('curl -fsS -X PUT http://127.0.0.1:8001/key/color -d blue')
    await until('raftd stores a key', put, SLOWLY)
    expect(await onTar('curl -fsS http://127.0.0.1:8001/key/color')).toContain('blue')
  })

  test('a killed "lock" ends its whole program, also after its installation has moved', async () => {
    await onTar(`cp -a '${MOVED}' /srv/old
      /srv/old/bin/rollcall lock moved -- sh -c 'timeout 300 sh -c "echo \\$\\$ > sleeper; exec sleep 300"; true' &
      until test -s sleeper; do sleep 1; done
      rm -r /srv/old
      kill -KILL $!`)
    await until('the program has ended', () => onTar('test ! -e /proc/$(cat sleeper)'))
  })

  test("the agent's package does not advise to delete a server's installation", async () => {
    const said = await onTar(
      'rpm --install --nodeps /mnt/1/rollcall-[0-9]*.rpm; rpm --erase rollcall',
    )
    expect(said).toContain('Its installation includes etcd, which this package lacks.')
  })

  test('has the licences of all parts', async () => {
    const expected = {
      node: [
        'nodejs 26',
        'openssl 3',
        'icu ',
        'GCC RUNTIME LIBRARY EXCEPTION',
        'GNU GENERAL PUBLIC',
      ],
      lmdb: ['lmdb 3', 'The OpenLDAP Public License', 'LZ4 Library', 'msgpackr '],
      etcd: ['go.etcd.io/etcd/server/v3 v3.6', 'go.etcd.io/bbolt', 'The Go Authors'],
      bundle: ['fastify '],
    }
    for (const [part, names] of Object.entries(expected)) {
      const text = await onTar(`cat '${MOVED}/licenses/${part}.txt'`)
      expect(names.filter((name) => !text.includes(name))).toEqual([])
    }
  })
})

// Debian's rpm knows no installed package, so it cannot check the dependencies.
describe('the rpm', () => {
  test('requires the glibc that the manual names, and installs without starting anything', async () => {
    expect(await onRpm('rpm --query --requires --package /mnt/1/rollcall-server-*.rpm')).toContain(
      'libc.so.6(GLIBC_2.34)(64bit)',
    )
    await onRpm('rpm --install --nodeps /mnt/1/rollcall-server-*.rpm')
    expect(await onRpm('rpm --verify --nodeps rollcall-server')).toBe('')
    expect(await site.on('rpm').property('rollcall', 'ActiveState')).toBe('inactive')
  })

  test('a node runs under its unit, and an upgrade leaves it running and enabled', async () => {
    const machine = site.on('rpm')
    await onRpm(
      `rollcall init --nodes rpm cluster; cd cluster\n${manualCommands('3. Start the nodes')}`,
    )
    const ready = () => onRpm("curl -fsS 'http://rpm:7070/readyz?catalog=1'")
    await until('the node is ready', ready, SLOWLY)
    expect(await machine.etcdProcesses()).toContain(INCLUDED_ETCD)
    const pid = await machine.property('rollcall', 'MainPID')
    await onRpm('rpm --upgrade --nodeps /mnt/2/rollcall-server-*.rpm')
    await ready()
    expect(await machine.property('rollcall', 'MainPID')).toBe(pid)
    expect(await machine.property('rollcall', 'UnitFileState')).toBe('enabled')
  })

  test("a swap with the agent's package and back ends only the node", async () => {
    const agent = '/mnt/2/rollcall-[0-9]*.rpm'
    await expect(onRpm(`rpm --install ${agent}`)).rejects.toThrow('rollcall-server conflicts with')
    await onRpm('systemctl enable rollcall-agent')
    // A swap by dnf runs the scripts in the same order.
    await onRpm(`rpm --install --nodeps ${agent}; rpm --erase --nodeps rollcall-server
      rpm --verify --nodeps rollcall; rollcall --version`)
    expect(await site.on('rpm').property('rollcall', 'ActiveState')).toBe('inactive')
    await onRpm(`rpm --install --nodeps /mnt/2/rollcall-server-*.rpm; rpm --erase --nodeps rollcall
      rpm --verify --nodeps rollcall-server; systemctl enable --now rollcall`)
    expect(await site.on('rpm').property('rollcall-agent', 'UnitFileState')).toBe('enabled')
    await until(
      'the node is ready',
      () => onRpm("curl -fsS 'http://rpm:7070/readyz?catalog=1'"),
      SLOWLY,
    )
  })

  test('erasing it stops the node, and keeps the data and the secrets', async () => {
    await onRpm('rpm --erase rollcall-server')
    expect(await site.on('rpm').property('rollcall', 'ActiveState')).toBe('inactive')
    expect(await onRpm('find /usr /etc/systemd -name "rollcall*" -o -name raftd')).toBe('')
    expect(await onRpm('ls /etc/rollcall /var/lib/rollcall')).toMatch(/rollcall\.env.*member/s)
  })
})
