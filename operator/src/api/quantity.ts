/** An amount in Kubernetes' notation; a whole one may be a number. */
export type Quantity = string | number

/** The form of a quantity as text. */
export const QUANTITY = /^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$/

const BYTES_OF: Readonly<Record<string, number>> = {
  '': 1,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
}

/** Bytes of a validated Kubernetes quantity such as `512Mi`, rounded down. */
export function quantityBytes(quantity: Quantity): number {
  return Math.floor(quantityOf(quantity))
}

/** The numeric value of a validated quantity: `500m` is 0.5. */
export function quantityOf(quantity: Quantity): number {
  const [, count = '0', unit = ''] = /^([0-9.]+)([A-Za-z]*)$/.exec(String(quantity)) ?? []
  return Number(count) * (BYTES_OF[unit] ?? 1)
}

export function isQuantity(text: string): boolean {
  return QUANTITY.test(text)
}
