/** The parts of the admin API, for the agent that serves it beside another team's node. */
export { RuleLinkShaper } from '../network/rule-link-shaper.ts'
export { AdminServer } from './admin-server.ts'
export { HoldStore } from './hold-store.ts'
export { LinkRuleStore } from './link-rule-store.ts'
