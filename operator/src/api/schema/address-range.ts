/**
 * Writes an IPv4 address or range as Kubernetes and the clouds take it: with its length, and
 * beginning with its first address.
 */
export function normalizeRange(text: string): string {
  const [address = '', length = '32'] = text.split('/')
  const bytes = address.split('.').map((byte, index) => {
    const hostBits = Math.min(8, Math.max(0, 8 * (index + 1) - Number(length)))
    return (Number(byte) >> hostBits) << hostBits
  })
  return `${bytes.join('.')}/${length}`
}
