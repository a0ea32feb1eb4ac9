import type { Routes } from './route.ts'

export const HOLDER_ROUTES = {} satisfies Routes
