// Pulumi starts this file with whatever Node the machine has. The program itself is TypeScript for Node 26, in which an
// older one would stop with an error that helps nobody.
// It is an ES module because Pulumi imports it as one, and takes an imported CommonJS module for two programs.
const NEEDED = 26

if (Number.parseInt(process.versions.node, 10) < NEEDED) {
  console.error(`infra/ needs Node ${NEEDED} or newer, and this is ${process.versions.node}.`)
  process.exit(1)
}

export default async function () {
  const { program } = await import('./src/main.ts')
  return program()
}
