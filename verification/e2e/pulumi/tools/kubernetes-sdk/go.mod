// What Pulumi's provider for Kubernetes uses of Pulumi's SDK for Kubernetes. The SDK has Go types for each kind of each
// version, which takes half as long to build as all the rest; the provider needs them for components alone that it makes
// itself (charts, YAML files and kustomizations as components), and no program here has one.
module github.com/pulumi/pulumi-kubernetes/sdk/v4

go 1.27.0

require github.com/pulumi/pulumi/sdk/v3 v3.215.0
