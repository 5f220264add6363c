import type * as pulumi from '@pulumi/pulumi'

// The package has the fields of these three from the CRDs (tools/release/pack-component.ts).
/** The `spec` of a Testnet, as `kubectl explain testnet.spec` describes it. */
export type TestnetSpec = Readonly<Record<string, unknown>>
/** The `spec` of a LoadTest without `testnet`, as `kubectl explain loadtest.spec` describes it. */
export type LoadTestSpec = Readonly<Record<string, unknown>>
/** The `spec` of a Cluster without `kubeconfigSecret`: its cloud, region, capacity and price. */
export type ClusterSpec = Readonly<Record<string, unknown>>

/** A cluster with Kubernetes 1.31 or newer, in which validators can run. */
export interface TestnetCluster {
  /** Its name in `spec.placement`, in metrics, and in the names of Pulumi's resources. */
  readonly name: string
  /** The text of an administrator's kubeconfig. The hub calls other clusters at its `server`. */
  readonly kubeconfig: pulumi.Input<string>
  readonly spec?: ClusterSpec
  /** Annotations of its Cluster object. */
  readonly annotations?: Readonly<Record<string, string>>
  /** shardnet's image, if this cluster pulls it from a registry of its own. */
  readonly image?: pulumi.Input<string> | undefined
  /** A default StorageClass to create, for a cluster that has none. */
  readonly storageClass?:
    | { readonly provisioner: string; readonly parameters: Record<string, string> }
    | undefined
  /** Where the operator and Prometheus run, such as on machines that other API servers admit. */
  readonly operatorPlacement?:
    | { readonly nodeSelector?: Record<string, string>; readonly tolerations?: readonly object[] }
    | undefined
  /** Resources that must exist before anything is installed, such as its machines. */
  readonly dependsOn?: readonly pulumi.Resource[]
  /**
   * The cluster's own resource. `destroy` then deletes no object in it, and needs no API server.
   */
  readonly deletedWith?: pulumi.Resource | undefined
  /**
   * Whether objects that exist already are adopted, such as those of a killed `up`. `destroy` then
   * deletes them, the namespace `shardnet` included. By default such an object fails the `up`.
   */
  readonly adoptsObjects?: boolean
}

/** The settings of Prometheus and Grafana. */
export interface MonitoringArgs {
  /** The US dollars that the clusters may cost, by their `spec.pricePerHour`, before an alert. */
  readonly budget?: number | undefined
  /** Where alerts go; without it they reach nobody. */
  readonly alertmanager?:
    | {
        readonly url: string
        readonly username?: string | undefined
        readonly password?: pulumi.Input<string> | undefined
      }
    | undefined
  /** The password of Grafana's user `admin`. Without it, visitors only view the boards. */
  readonly grafanaPassword?: pulumi.Input<string> | undefined
}

/** The arguments of the component `Testnet`. */
export interface TestnetArgs {
  /** With several, the shards are spread over all of them unless `spec.placement` says how. */
  readonly clusters: readonly TestnetCluster[]
  /** The name of the cluster that holds the Testnet and runs the loads; by default the first. */
  readonly hub?: string
  readonly spec: TestnetSpec
  /** A load that starts when the testnet is ready. A change runs it again. */
  readonly load?: LoadTestSpec | undefined
  /** shardnet's image with a tag or digest, such as a mirror's; by default that of this release. */
  readonly image?: pulumi.Input<string>
  /** A login that becomes a pull Secret of the operator, the testnet and its loads. */
  readonly imageCredentials?:
    | {
        /** The host, such as `ghcr.io`. */
        readonly registry: string
        readonly username: pulumi.Input<string>
        readonly password: pulumi.Input<string>
      }
    | undefined
  /** Installs Prometheus and Grafana in the hub, for all clusters; `{}` takes the defaults. */
  readonly monitoring?: MonitoringArgs | undefined
  /** Where `destroy` saves the reports, from the project's folder; by default `reports/STACK`. */
  readonly reportsFolder?: string
  /** Fields of `spec` that count only at creation, such as `shards` for `kubectl scale`. */
  readonly leftToKubectl?: readonly string[]
  /** Annotations of the Testnet. */
  readonly annotations?: Readonly<Record<string, string>>
}
