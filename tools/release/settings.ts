import { projectVersion } from '../image/image-contents.ts'
import { parsePlatforms, type Platform } from '../image/platform.ts'
import { ReleaseError } from './release-error.ts'

/** The flags of `npm run release` that say what is built. */
export interface Flags {
  readonly platform: string
  readonly version?: string
  readonly registry?: string
  readonly owner?: string
  readonly repository?: string
  readonly 'command-package'?: string
  readonly 'client-package'?: string
  readonly 'pulumi-package'?: string
}

/** What a release is called, and what it runs on. */
export interface Settings {
  readonly version: string
  readonly platforms: readonly Platform[]
  /** Of the image, without its tag. */
  readonly imageRepository: string
  /** Address of the git repository. */
  readonly repository: string | undefined
  readonly commandPackage: string
  readonly clientPackage: string
  readonly pulumiPackage: string
}

const NUMBER = '(?:0|[1-9]\\d*)'
const PRERELEASE = `(?:${NUMBER}|\\d*[a-z][a-z\\d]*)`
const LABEL = '[a-z\\d](?:[a-z\\d-]*[a-z\\d])?'
const PATH_PART = '[a-z\\d]+(?:(?:[._]|__|-+)[a-z\\d]+)*'
const PACKAGE = {
  form: /^(?=.{1,214}$)(?:@[a-z\d][a-z\d._-]*\/)?[a-z\d][a-z\d._-]*$/,
  expected: 'the name of an npm package in lower case, such as @owner/shardnet',
}

const FORMS = {
  // It becomes a tag, which has no "+", and with a chart's name a label of 63 characters.
  version: {
    form: new RegExp(
      `^(?=.{1,40}$)${NUMBER}(?:\\.${NUMBER}){2}(?:-${PRERELEASE}(?:\\.${PRERELEASE})*)?$`,
    ),
    expected: 'a version of at most 40 characters, such as 1.2.0 or 1.2.0-rc.1',
  },
  // A container runtime takes any other first word for an owner on Docker Hub.
  registry: {
    form: new RegExp(`^(?=.{1,100}$)(?=localhost$|.*[.:])${LABEL}(?:\\.${LABEL})*(?::\\d{1,5})?$`),
    expected: 'a host in lower case with a dot or a port, such as ghcr.io or localhost:5000',
  },
  owner: {
    form: new RegExp(`^(?=.{1,120}$)${PATH_PART}(?:/${PATH_PART})*$`),
    expected: 'a path in lower case, such as team or project/images',
  },
  repository: { form: /^https:\/\/[^\s/@]+\/\S+$/, expected: 'an https address without a user' },
  'command-package': PACKAGE,
  'client-package': PACKAGE,
  'pulumi-package': PACKAGE,
} as const

/** @throws {ReleaseError} with the flag, and what was expected of it. */
export function parseSettings(flags: Flags): Settings {
  const checked = (name: keyof typeof FORMS, value = flags[name]): string | undefined => {
    if (value === undefined || FORMS[name].form.test(value)) return value
    throw new ReleaseError(`--${name}: expected ${FORMS[name].expected}, got '${value}'`)
  }
  const registry = checked('registry')
  const owner = checked('owner')
  if (registry === undefined && owner !== undefined)
    throw new ReleaseError('--owner: expected --registry beside it')
  const commandPackage = checked('command-package') ?? 'shardnet'
  const clientPackage = checked('client-package') ?? '@shardnet/client'
  if (commandPackage === clientPackage)
    throw new ReleaseError(`--client-package: expected another name than the command's`)
  const pulumiPackage = checked('pulumi-package') ?? '@shardnet/pulumi'
  if ([commandPackage, clientPackage].includes(pulumiPackage))
    throw new ReleaseError('--pulumi-package: expected another name than those of the other two')
  return {
    version: checked('version') ?? projectVersion(),
    platforms: parsePlatforms(flags.platform),
    imageRepository: [registry ?? 'localhost', owner ?? [], 'shardnet'].flat().join('/'),
    repository: checked('repository'),
    commandPackage,
    clientPackage,
    pulumiPackage,
  }
}
