import { expect, test } from 'vitest'
import { parseAccessFile } from '../../security/index.ts'
import { accessText } from '../../testing/security/access.ts'
import { TestIssuer } from '../../testing/security/issuer.ts'
import { bearerOfToken, issuerRisksOf } from './without-node.ts'

test('identifies a token as a node would, and says why its issuer cannot be asked', async () => {
  await using idp = await TestIssuer.start()
  const list = parseAccessFile('a.yaml', accessText({ pay: [] }, idp))
  const token = await idp.sign({ sub: 'ann', groups: 'pay' })
  expect(await bearerOfToken('a.yaml', list, token)).toMatchObject({ principals: ['pay'] })
  await expect(bearerOfToken('a.yaml', list, 'a.b.c')).rejects.toThrow('is neither a JWT')
  expect(await issuerRisksOf('a.yaml', list)).toEqual([])

  idp.state = 'failing'
  const risk = `The issuer "idp" has a problem: Cannot read ${idp.url}/.well-known/openid-configuration (status 503). The node has no keys for this issuer, and refuses its tokens.`
  expect(await issuerRisksOf('a.yaml', list)).toEqual([risk])
  const refusal = { code: 'unavailable', message: risk }
  await expect(bearerOfToken('a.yaml', list, token)).rejects.toMatchObject(refusal)
})
