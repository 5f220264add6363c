/** What the machine must provide; `verification/e2e/setup/requirements.ts` defines each. */
export type Need =
  | 'alertmanager'
  | 'buildah'
  | 'chromium'
  | 'cloud-tools'
  | 'fake-nodes'
  | 'grafana'
  | 'kubernetes'
  | 'lua'
  | 'prometheus'
  | 'pulumi'
  | 'real-nodes'
  | 'release-tools'

/** What is started or built once for all files of a step. */
export type Shared = 'api-server' | 'fake-nodes' | 'real-nodes' | 'packages' | 'release'

/** A step that runs one command. */
export interface CommandStep {
  /** A command line for `sh`, run in the project's root. */
  readonly command: string
  /** The command that `--exhaustive` runs instead. */
  readonly exhaustive?: string
  /** Puts the step into the fixed list, with these fields replaced. */
  readonly short?: { readonly command?: string }
}

/** A step that runs test files, each in a process of its own. */
export interface TestStep {
  /** Files, folders and glob patterns, relative to the project's root. */
  readonly files: readonly string[]
  /** How many files run at once. The default is one, since testnets compete for the cores. */
  readonly atOnce?: number
  /** Runs the files of a folder in one process, since loading takes longer than most tests. */
  readonly isBatched?: true
  /** Default values of environment variables. */
  readonly variables?: Readonly<Record<string, string>>
  readonly needs?: readonly Need[]
  /** The variable that names outside data for the step. Without it, `--all` leaves the step out. */
  readonly dataVariable?: string
  readonly shared?: Shared
  /** Makes `--all` run the step on the newest Kubernetes as well. */
  readonly alsoOnNewest?: true
  /** Puts the step into the fixed list, with these fields replaced. */
  readonly short?: Partial<Pick<TestStep, 'files' | 'variables'>>
}

export type Step = CommandStep | TestStep

/** A step in the form in which it runs. */
export interface ChosenStep {
  /** `SUITE:STEP`, or the suite's name if it has one step. */
  readonly name: string
  /** The command line options that choose this form again. */
  readonly options: readonly string[]
  /** The step in its chosen variant, with its folders and patterns expanded to single files. */
  readonly step: Step
  readonly isExhaustive: boolean
  /** The version of Kubernetes, or undefined for the default. */
  readonly kubernetes: string | undefined
}
