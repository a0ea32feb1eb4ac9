import type { Routes } from './route.ts'

export const NAMESPACE_ROUTES = {} satisfies Routes
