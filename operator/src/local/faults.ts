import type { FaultPlan } from '../api/fault.ts'
import { holderOf } from './state/claim.ts'
import { askAboutFaults, type FaultRequest } from './state/control.ts'
import type { FaultStatus } from './state/fault-status.ts'
import type { LocalPlace } from './state/local-place.ts'
import { knownFolder, notRunning } from './take-down.ts'

/**
 * Schedules faults in a running local testnet; `at` counts from this call. The supervisor undoes
 * them even if the caller exits.
 * @throws {LocalError} when the testnet is not running or lacks a selected validator.
 */
export function putFaults(
  place: LocalPlace,
  name: string,
  faults: readonly FaultPlan[],
): Promise<readonly FaultStatus[]> {
  return sendFaultRequest(place, name, { kind: 'fault', faults: [...faults] })
}

/**
 * The scheduled, active and recent faults of a local testnet.
 * @throws {LocalError} when the testnet is not running.
 */
export function faultsOf(place: LocalPlace, name: string): Promise<readonly FaultStatus[]> {
  return sendFaultRequest(place, name, { kind: 'listFaults' })
}

/**
 * Undoes one fault early, or all if `id` is null, and returns the state of all.
 * @throws {LocalError} when the testnet is not running or has no fault of that id.
 */
export function clearFaults(
  place: LocalPlace,
  name: string,
  id: string | null,
): Promise<readonly FaultStatus[]> {
  return sendFaultRequest(place, name, { kind: 'clearFaults', id })
}

async function sendFaultRequest(
  place: LocalPlace,
  name: string,
  request: FaultRequest,
): Promise<readonly FaultStatus[]> {
  const folder = knownFolder(place, name)
  if (holderOf(folder.root) === null) throw notRunning(name)
  return askAboutFaults(folder.controlSocket, request)
}
