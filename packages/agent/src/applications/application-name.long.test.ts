import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join, posix } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, expect, test } from 'vitest'
import { procReader } from '../survey/proc-reader.ts'
import { ProcessReader } from '../survey/process-facts.ts'
import { ProcTree } from '../testing/proc-tree.ts'

const FILES: Readonly<Record<string, string>> = {
  '/srv/a/package.json': '{"name": "@acme/orders"}',
  '/srv/a/server.js': '',
  '/srv/a/src/main.ts': '',
  '/srv/a/key.pem': '',
  '/srv/b/package.json': '{"name": "@shop/api"}',
  '/srv/billing/package.json': '{"name": "server"}',
  '/srv/broken/package.json': '{"name": ',
  '/srv/p/pyproject.toml': '[tool.x]\nname = "x"\n[project]\nname = "orders"\n',
  '/srv/p/shop/wsgi.py': '',
  '/srv/p/report.py': '',
  '/srv/p/settings.py': '',
  '/srv/j/args': '# the service\n-Xmx1g -cp "lib/a b.jar"\n-Dpw="a b" com.acme.orders.Main\n',
  '/srv/j/binary': '-jar \0/app.jar',
  '/srv/j/orders-2.jar': '',
  '/srv/boot/META-INF/MANIFEST.MF': 'Start-Class: com.acme.Bill\r\n ingApplication\r\n',
  '/opt/tomcat/webapps/ROOT/index.jsp': '',
  '/opt/tomcat/webapps/orders##12.war': '',
  '/usr/local/bin/puma': '#!/usr/bin/ruby',
}

const machine = new ProcTree()
for (const [path, text] of Object.entries(FILES)) machine.write(path, text)
machine.link('srv/a/node_modules/.bin/next', '../next/dist/bin/next')
machine.link('srv/a/node_modules/.bin/ts-node', '../ts-node/dist/bin.js')
machine.link('usr/bin/wiki', '/usr/lib/node_modules/wiki/index.js')
machine.link('srv/current', '/srv/a')
machine.link('srv/loop', '/srv/loop')
afterAll(() => {
  machine[Symbol.dispose]()
})

const TOMCAT = 'org.apache.catalina.startup.Bootstrap start'

test.each([
  ['/', 'node /opt/orders.js', 'orders'],
  ['/srv/a', 'node server.js', 'orders'],
  ['/srv/a', 'node .', 'orders'],
  ['/', 'node /srv/current/dist/main', 'orders'],
  ['/srv/a', 'node api.js', 'orders-api'],
  ['/srv/a', 'node dist/apps/mail/main.js', 'orders-mail'],
  ['/srv/a', 'node src/infrastructure/server.js', 'orders'],
  ['/srv/b', 'node index.js', 'shop-api'],
  ['/srv/billing', 'node index.js', 'billing'],
  ['/srv/broken', 'node index.js', 'broken'],
  ['/srv/shop/releases/spring (deleted)', 'node index.js', 'shop'],
  ['/srv/shop/20260101120000/backend', 'node index.js', 'shop-backend'],
  ['/opt/shop-1.2.0-rc1', 'node bin/www', 'shop'],
  ['/opt/shop-3fa9c21', 'node app.js', 'shop'],
  ['/srv/a', 'node -r dotenv/config --import tsx --loader x --inspect src/main.ts', 'orders'],
  ['/srv/a', 'node --new-flag server.js', 'orders'],
  ['/srv/a', 'node --new-option key.pem server.js', 'orders'],
  ['/srv/a', 'node node_modules/.bin/next start', 'orders'],
  ['/srv/a', 'node node_modules/.bin/ts-node -P x.json src/main.ts', 'orders'],
  ['/srv/a', 'node node_modules/.bin/storybook', 'orders-storybook'],
  ['/srv/a', 'node /usr/bin/wiki', 'wiki'],
  ['/home/ada', 'node index.js', 'node'],
  ['/usr/src/app', 'node index.js', 'node'],
  ['/srv/a', 'node -e listen()', 'node'],
  ['/', 'node /srv/loop/index.js', 'loop'],
  ['/srv/a', 'bun run start', 'orders'],
  ['/srv/a', 'deno run -A --allow-net=:80 src/main.ts', 'orders'],
  ['/', 'deno run npm:verdaccio@5.1.0', 'verdaccio'],
  ['/', 'python3.11 -u -X dev -Wignore /opt/mailer.py', 'mailer'],
  ['/', 'python3 -m http.server 80', 'http-server'],
  ['/', 'python3 -uBmshop.orders.main', 'shop-orders'],
  ['/srv/p', 'python3 -m app.api', 'orders-api'],
  ['/srv/p', 'python3 -c main()', 'python3'],
  ['/srv/p', 'python3 manage.py runserver', 'orders'],
  ['/', 'python3 /v/bin/gunicorn -w 4 -b unix:sock shop.wsgi:application', 'shop'],
  ['/srv/p', 'python3 /v/bin/gunicorn -k uvicorn.workers.Worker --preload shop.wsgi', 'shop'],
  ['/srv/p', 'python3 /v/bin/gunicorn -c settings.py', 'orders'],
  ['/', 'python3 -m uvicorn main:app --app-dir /srv/p', 'orders'],
  ['/srv/p', 'python3 /v/bin/flask run', 'orders'],
  ['/', 'python3 /v/bin/flask --app blog:create() run', 'blog'],
  ['/', 'python3 /v/bin/celery -A blog flower', 'blog'],
  ['/srv/p', 'python3 /v/bin/streamlit run report.py', 'report'],
  ['/', 'uwsgi --ini /etc/uwsgi/blog.ini', 'blog'],
  ['/', 'java -Xmx1g -jar /opt/orders-1.4.0-SNAPSHOT.jar --port 1', 'orders'],
  ['/', 'java -jar -Dx=y orders-all.jar', 'orders'],
  ['/srv/j', 'java --new-option x -jar orders-2.jar', 'orders'],
  ['/opt/orders', 'java -jar target/quarkus-app/quarkus-run.jar', 'orders'],
  ['/', 'java --add-opens a/b=c -cp a.jar:b.jar com.acme.OrderServiceApplication', 'order-service'],
  ['/', 'java com.acme.orders.api.HttpServer', 'orders-api'],
  ['/', 'java -cp orders-1.0.jar com.acme.Main', 'orders'],
  ['/', 'java -cp /opt/orders/lib/* Main', 'orders'],
  ['/', 'java -p mods -m com.acme.orders/com.acme.orders.Main', 'orders'],
  ['/', 'java --module=com.acme.orders', 'orders'],
  ['/', 'java OrderBook.java', 'order-book'],
  ['/srv/j', 'java @args', 'orders'],
  ['/', 'java @srv/j/binary', 'java'],
  ['/', 'java -cp x kafka.Kafka server.properties', 'kafka'],
  ['/', 'java org.apache.zookeeper.server.quorum.QuorumPeerMain', 'zookeeper'],
  ['/srv/boot', 'java org.springframework.boot.loader.launch.JarLauncher', 'billing'],
  ['/', `java -Dcatalina.base=/opt/tomcat ${TOMCAT}`, 'orders'],
  ['/', `java -Dcatalina.base=/opt/apache-tomcat-9.0.1 ${TOMCAT}`, 'tomcat'],
  ['/srv/blog', 'ruby3.1 /usr/bin/bundle exec puma -C config/puma.rb', 'blog'],
  ['/srv/blog', 'ruby -I lib bin/rails server', 'blog'],
  ['/', 'php8.2 -d a=b -S 0:80 -t /var/www/blog/public', 'blog'],
  ['/srv/blog', 'php artisan octane:start', 'blog'],
  ['/', 'perl -wT -I lib /usr/sbin/munin-node', 'munin-node'],
  ['/', 'dotnet exec --depsfile x.json /app/Orders.Api.dll', 'Orders.Api'],
  ['/', 'beam.smp -- -setcookie x -boot /opt/chat/releases/1.0/start', 'chat'],
  ['/', 'beam.smp -W w -- -sname rabbit@box', 'rabbit'],
  ['/', 'bash -euo pipefail /opt/relay.sh', 'relay'],
  ['/srv/a', 'nginx server.js', 'nginx'],
])('in %s, `%s` is %s', (cwd, line, name) => {
  expect(named(line.split(' '), { cwd })).toBe(name)
})

test.each([
  ['node', 'rollcall', 'rollcall'],
  ['node', 'next-server (v14.2.3)', 'blog'],
  ['node', 'node /srv/a/server.js', 'orders'],
  ['node', 'node /srv/blog/ind', 'blog'],
  ['python3', 'gunicorn: master [shop.wsgi:app]', 'shop'],
  ['python3', '[ready] gunicorn: worker [airflow-webserver]', 'airflow-webserver'],
  ['ruby', 'puma 6.4.0 (tcp://0.0.0.0:3000) [20260101]', 'blog'],
  ['ruby', '/usr/local/bin/puma -C x', 'blog'],
])('%s with the title %j is %s', (exe, title, name) => {
  // Ruby does not pass its title to the kernel.
  const comm = exe === 'ruby' ? 'bundle' : title.slice(0, 15)
  expect(named([title], { exe, comm, cwd: '/srv/blog/releases/20260101' })).toBe(name)
})

test.each([
  ['orders.service', 'orders'],
  ['orders@8080.service', 'orders'],
  ['gunicorn@orders.service', 'orders'],
  ['cron.service', 'node'],
  ['run-u17.service', 'node'],
])('an unnamed script in %s is %s', (unit, name) => {
  expect(named(['node', '/app/index.js'], { unit })).toBe(name)
})

test.each([
  'node --secret SECRET',
  'node --secret SECRET.js gone.js SECRET',
  'node -e code SECRET',
  'node - SECRET',
  'node --flag gone.js -r x SECRET',
  'deno run https://SECRET@host/SECRET.ts',
  'python3 -c code SECRET',
  'python3 -cm SECRET',
  'python3 -Z gone.py -m SECRET',
  'python3 -m uvicorn --login SECRET:SECRET',
  'python3 -m gunicorn --key SECRET.x',
  'python3 -m flask run --key SECRET',
  'java --secret SECRET',
  'java --flag com.acme.Main -m SECRET',
  'java --flag com.acme.Main -jar SECRET.jar',
  'java @gone SECRET',
  'java com.acme.Main -cp SECRET.jar',
  'ruby -e code SECRET',
  'php -r code SECRET',
  'perl -le code SECRET',
  'dotnet --key SECRET',
  'beam.smp -setcookie SECRET -extra -name SECRET',
  'sh -ec code SECRET',
  'sh -s SECRET',
])('takes no name from the other arguments of `%s`', (line) => {
  const args = line.replaceAll('SECRET', 'hunter2').split(' ')
  expect(named(args)).toBe(args[0])
})

test('names any command line without an error', () => {
  const program = fc.constantFrom('node', 'deno', 'python3', 'java', 'ruby', 'php', 'beam', 'uwsgi')
  const known = fc.constantFrom('-m', '-jar', '-cp', '-S', '@', '', '..', '/', 'x'.repeat(5_000))
  const args = fc.array(fc.oneof(known, fc.string({ unit: 'binary' })), { maxLength: 5 })
  fc.assert(
    fc.property(program, args, (first, rest) => {
      expect(named([first, ...rest])).not.toBe('')
    }),
  )
})

test('does not wait for a pipe in the place of a manifest', () => {
  machine.write('srv/piped/index.js', '')
  execFileSync('mkfifo', [join(machine.root, 'srv/piped/package.json')])
  expect(named(['node', '/srv/piped/index.js'])).toBe('piped')
})

test('keeps a name while the process lives, and not for the next process with its pid', () => {
  using tree = new ProcTree()
  const stat = (startTime: number) => `7 (a) b) S${' 0'.repeat(18)} ${startTime} 0\n`
  tree.run(7, { comm: 'node', exe: '/bin/node', cmdline: ['node', 'index.js'], cwd: '/srv/x1' })
  tree.write('7/root/srv/x1/package.json', '{"name": "orders"}')
  tree.write('7/stat', stat(100))
  const reader = readerOf(tree)
  expect(reader.read(7, new Map())?.application).toBe('orders')

  rmSync(join(tree.root, '7/root/srv'), { recursive: true })
  expect(reader.read(7, new Map())?.application).toBe('orders')

  tree.write('7/stat', stat(200))
  expect(reader.read(7, new Map())?.application).toBe('x1')
})

function named(
  cmdline: readonly string[],
  given: { cwd?: string; exe?: string; comm?: string; unit?: string } = {},
): string | undefined {
  const { cwd = '/', exe = cmdline[0] ?? '', comm = exe, unit } = given
  using tree = new ProcTree()
  tree.run(7, { comm, cmdline, cwd, exe: posix.join('/usr/bin', exe) })
  tree.link('7/root', machine.root)
  if (unit !== undefined) tree.write('7/cgroup', `0::/system.slice/${unit}\n`)
  return readerOf(tree).read(7, new Map())?.application
}

function readerOf(tree: ProcTree): ProcessReader {
  const proc = procReader(tree.root)
  return new ProcessReader({ proc, state: proc, withArguments: false })
}
