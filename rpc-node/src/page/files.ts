/** The files of the page, by the paths of their URLs. */
export function pageFiles(): ReadonlyMap<string, { type: string; body: Uint8Array }> {
  return new Map()
}
