import * as pulumi from '@pulumi/pulumi'
import { MockMonitor } from '@pulumi/pulumi/runtime/mocks.js'
import * as settings from '@pulumi/pulumi/runtime/settings.js'
import * as sdkState from '@pulumi/pulumi/runtime/state.js'
import type { Internet } from './recorded-internet.ts'
import { answerCall, outputsOf, placeOfUrn } from './recorded-outputs.ts'
import type { Accounts } from './recorded-quotas.ts'

/** A resource that the program asked for. */
export interface Asked {
  readonly type: string
  readonly name: string
  /** The name (type::name) of its parent. */
  readonly parent: string | null
  readonly isCustom: boolean
  /** The URNs under which a state may know it. */
  readonly aliases: readonly string[]
  readonly inputs: Readonly<Record<string, unknown>>
  /** Names (type::name) of resources that must be there first, and go away after. */
  readonly after: readonly string[]
  /** The resource with whose deletion this one is not deleted by itself. */
  readonly deletedWith: string | null
  readonly isRetained: boolean
  readonly ignoredChanges: readonly string[]
}

/** The result of running the program under Pulumi's mocks. */
export interface MockRun {
  readonly asked: readonly Asked[]
  /** Plain values. */
  readonly outputs: Readonly<Record<string, unknown>>
  /** Names of the outputs that Pulumi encrypts. */
  readonly secrets: readonly string[]
  /** Null when the program came to its end. */
  readonly error: string | null
}

/** What a run under mocks meets: failures, and what is there already. */
export interface MockFaults {
  /** The resource `type::name` cannot be made. */
  readonly failAt?: string
  /** Calls of this function are refused, as with expired credentials. */
  readonly refuse?: string
  /** What the refusal says, when it is another one. */
  readonly refusal?: string
  /** What `pulumi stack export` prints; an empty stack when left out. */
  readonly state?: string
  /** The Testnet as the hub has it now; the hub does not answer when left out. */
  readonly served?: object
  /** The status with which the provider's wait for the Testnet ends. */
  readonly status?: object
  /** The time of the run, in ISO 8601. */
  readonly now?: string
  readonly accounts?: Accounts
  /** The stack's name. */
  readonly stack?: string
  /** What Pulumi and the clouds add to names and ids that they choose; nothing when left out. */
  readonly suffix?: string
  /** What registries and address services answer. */
  readonly internet?: Internet
  /** The programs on the PATH; skopeo and those of all clouds when left out. */
  readonly programs?: readonly string[]
  readonly isPreview?: boolean
}

/**
 * Runs the program against Pulumi's mock monitor: every resource of every cloud is answered with
 * outputs of the real shape, and what was asked for is kept, dependencies included.
 */
export async function runIn(
  config: Readonly<Record<string, unknown>>,
  program: () => Promise<Record<string, unknown>>,
  faults: MockFaults = {},
): Promise<MockRun> {
  const asked: Asked[] = []
  // A resource that fails is a rejection that nobody handles: under the real engine it ends the
  // process.
  const leaked = Promise.withResolvers<never>()
  leaked.promise.catch(() => undefined)
  const onLeak = (reason: unknown): void => leaked.reject(reason)
  process.on('unhandledRejection', onLeak)
  const monitor = new RecordingMonitor(asked, faults)
  await pulumi.runtime.setMocks(
    { newResource: () => ({ id: '', state: {} }), call: () => ({}) },
    'shardnet',
    'test',
  )
  settings.setMockOptions(monitor, 'shardnet', faults.stack ?? 'test', faults.isPreview ?? false)
  // New options forget what the engine supports, and the SDK declares no way to say it again.
  Reflect.get(sdkState, 'getStore')().supportsDeletedWith = true
  pulumi.runtime.setAllConfig(
    Object.fromEntries(
      Object.entries(config).map(([key, value]) => [
        key.includes(':') ? key : `shardnet:${key}`,
        typeof value === 'string' ? value : JSON.stringify(value),
      ]),
    ),
  )
  try {
    const outputs = await Promise.race([program(), leaked.promise])
    await Promise.race([settings.disconnect(), leaked.promise])
    // A rejection is found to be unhandled only after the promises of this turn.
    await Promise.race([new Promise((resolve) => setImmediate(resolve)), leaked.promise])
    return {
      asked,
      outputs: await plain(outputs),
      secrets: await secretsOf(outputs['kubeconfigs'] ?? {}),
      error: null,
    }
  } catch (error) {
    return {
      asked,
      outputs: {},
      secrets: [],
      error: error instanceof Error ? error.message : String(error),
    }
  } finally {
    // What the failure took down with it still rejects, one after the other.
    await new Promise((resolve) => setImmediate(resolve))
    process.off('unhandledRejection', onLeak)
    settings.disconnectSync()
  }
}

function plain(outputs: Record<string, unknown>): Promise<Record<string, unknown>> {
  return new Promise((resolve) => {
    pulumi.output(outputs).apply((values) => resolve(JSON.parse(JSON.stringify(values))))
  })
}

async function secretsOf(kubeconfigs: object): Promise<readonly string[]> {
  const names: string[] = []
  for (const [name, value] of Object.entries(kubeconfigs))
    if (pulumi.Output.isInstance(value) && (await pulumi.isSecret(value))) names.push(name)
  return names
}

class RecordingMonitor extends MockMonitor {
  readonly #asked: Asked[]

  constructor(
    asked: Asked[],
    {
      failAt,
      status,
      suffix = '',
      refuse,
      refusal = 'ExpiredToken: the security token is expired',
    }: MockFaults,
  ) {
    super({
      newResource: ({ type, name, inputs }) => {
        if (`${type}::${name}` === failAt) throw new Error(`${name} cannot be made`)
        const isTestnet = type.endsWith('v1alpha1:Testnet') && status !== undefined
        return outputsOf(type, name + suffix, isTestnet ? { ...inputs, status } : inputs)
      },
      call: ({ token, inputs }) => {
        // As gRPC has it: the SDK reads the details alone.
        if (token === refuse) throw Object.assign(new Error(refusal), { details: refusal })
        return answerCall(token, inputs)
      },
    })
    this.#asked = asked
  }

  override async registerResource(
    request: Parameters<MockMonitor['registerResource']>[0],
    callback: Parameters<MockMonitor['registerResource']>[1],
  ): Promise<void> {
    const parent: string = request.getParent()
    this.#asked.push({
      type: request.getType(),
      name: request.getName(),
      parent: parent === '' ? null : placeOfUrn(parent),
      isCustom: request.getCustom(),
      aliases: request.getAliasurnsList(),
      inputs: request.getObject()?.toJavaScript() ?? {},
      after: [...request.getDependenciesList(), parent, request.getProvider()]
        .filter((urn: string) => urn !== '')
        .map(placeOfUrn),
      deletedWith: request.getDeletedwith() ? placeOfUrn(request.getDeletedwith()) : null,
      ignoredChanges: request.getIgnorechangesList(),
      isRetained: request.getRetainondelete() === true,
    })
    await super.registerResource(request, callback)
  }
}
