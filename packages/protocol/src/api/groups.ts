import type { Routes } from './route.ts'

export const GROUP_ROUTES = {} satisfies Routes
