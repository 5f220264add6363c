import type { LoadResult } from '../result/result.ts'
import { bytesText, countText, rateText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { fold, pairTable, type Row } from './tables.ts'

/** The report's section with the committed rate per validator, per core and per byte. */
export function countingSection({ counting }: LoadResult): Markup {
  return fold(
    { id: 'counting', title: 'Rate in other units' },
    false,
    markup`<div class="columns">
      ${pairTable('Rate in other units', rateRows(counting))}
      ${pairTable('Resources per transaction', byteRows(counting))}
    </div>`,
  )
}

type Counting = LoadResult['counting']

const NOT_MEASURED = 'not measured'

function rateRows(counting: Counting): readonly Row[] {
  const { cores, perCorePerSecond, perCoreSecondUsed } = counting
  const ofCores = cores === null ? '' : ` of ${countText(cores)}`
  return [
    ['Per validator and second', rateText(counting.perValidatorPerSecond)],
    [`Per core${ofCores} and second`, orNot(perCorePerSecond, rateText)],
    ['Per second of processor time used', orNot(perCoreSecondUsed, rateText)],
    ['Per signature check', orNot(counting.perSignatureCheck, rateText)],
  ]
}

function byteRows(counting: Counting): readonly Row[] {
  return [
    ['Between validators', orNot(counting.networkBytesPerTransaction, bytesText)],
    ['Sent by the client', orNot(counting.clientBytesPerTransaction, bytesText)],
    ['Written to all disks', orNot(counting.diskBytesPerTransaction, bytesText)],
    ['Signature checks in the window', orNot(counting.signatureChecks, countText)],
  ]
}

function orNot(value: number | null, text: (value: number) => string): string {
  return value === null ? NOT_MEASURED : text(value)
}
