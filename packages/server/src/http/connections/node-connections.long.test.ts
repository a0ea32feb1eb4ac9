import { expect, test } from 'vitest'
import { issueCertificate } from '../../security/index.ts'
import { requestNode } from '../members/request-node.ts'
import { GET, HOSTS, setUp } from './testing/set-up.ts'

test('two nodes with old secrets connect exactly if they share a secret', async () => {
  const secretOf = (letter: string) => letter.repeat(16)
  const nodes = await Promise.all(
    ['a', 'b', 'ba', 'ab', 'ca', 'cd'].map(async (name) => {
      const [secret = '', old] = name.split('').map(secretOf)
      return { name, certificate: await issueCertificate(secret, HOSTS, old) }
    }),
  )
  for (const server of nodes) {
    await using t = await setUp({ certificate: () => Promise.resolve(server.certificate) })
    for (const { name, certificate } of nodes) {
      const isShared = name.split('').some((letter) => server.name.includes(letter))
      const result = await requestNode({ address: t.address, certificate }, GET).then(
        ({ status }) => String(status),
        String,
      )
      expect(result, `${name} asks ${server.name}`).toContain(isShared ? '200' : 'different values')
    }
  }
})
