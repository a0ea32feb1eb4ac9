/**
 * Signs a person in through OpenID Connect, for the dashboard and the commands. It is not part of
 * the published SDK.
 *
 * @module
 */

export { CurrentLogin } from './current-login.ts'
export { isLogin, type Login } from './login.ts'
export { openProvider } from './open-provider.ts'
export type { Attempt, Provider, Visit } from './provider.ts'
