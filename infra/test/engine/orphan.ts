/** Ends this process soon after the engine that started it was killed, as real plugins do. */
export function endWithEngine(): void {
  const engine = process.ppid
  setInterval(() => process.ppid === engine || process.exit(1), 200).unref()
}
