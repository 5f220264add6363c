/** Tag by which an EKS cluster's volumes are found; its value is the id of the VPC. */
export const VPC_TAG = 'shardnet-vpc'

/**
 * The cleanup script for AWS. It retries, because load balancers release their interfaces and
 * groups some time after they are deleted.
 */
const AWS = `set -eu
call() { aws "$@" --region "$REGION" --output text; }
sweep() {
  ids=$(call ec2 describe-volumes --filters "Name=tag:${VPC_TAG},Values=$VPC" --query "Volumes[?State!='deleting'].VolumeId") || exit
  for id in $ids; do call ec2 delete-volume --volume-id "$id" || left=1; done
  ids=$(call elb describe-load-balancers --query "LoadBalancerDescriptions[?VPCId=='$VPC'].LoadBalancerName") || exit
  for id in $ids; do call elb delete-load-balancer --load-balancer-name "$id" || left=1; done
  ids=$(call elbv2 describe-load-balancers --query "LoadBalancers[?VpcId=='$VPC'].LoadBalancerArn") || exit
  for id in $ids; do call elbv2 delete-load-balancer --load-balancer-arn "$id" || left=1; done
  ids=$(call elbv2 describe-target-groups --query "TargetGroups[?VpcId=='$VPC'].TargetGroupArn") || exit
  for id in $ids; do call elbv2 delete-target-group --target-group-arn "$id" || left=1; done
  ids=$(call ec2 describe-network-interfaces --filters "Name=vpc-id,Values=$VPC" Name=status,Values=available --query 'NetworkInterfaces[].NetworkInterfaceId') || exit
  for id in $ids; do call ec2 delete-network-interface --network-interface-id "$id" || left=1; done
  ids=$(call ec2 describe-security-groups --filters "Name=vpc-id,Values=$VPC" 'Name=group-name,Values=k8s-*,eks-cluster-sg-*' --query 'SecurityGroups[].GroupId') || exit
  for id in $ids; do call ec2 delete-security-group --group-id "$id" || left=1; done
}
for round in $(seq 30); do
  left=0
  sweep
  [ "$left" = 1 ] || exit 0
  sleep 10
done
exit 1`

/**
 * The cleanup script for Google Cloud. An external load balancer belongs to no network, and is
 * found by its firewall rule, which does. That rule is `k8s-fw-NAME` for the target pool NAME, or
 * has the name of the backend service. It goes last, so that another `destroy` finds what a failed
 * one left.
 */
const GCP = `set -eu
call() { gcloud compute "$@" --project "$PROJECT" --quiet; }
remove() {
  ids=$(call "$1" list --filter "$2" --uri)
  for id in $ids; do call "$1" delete "$id"; done
}
remove disks "labels.goog-k8s-cluster-name=$NETWORK"
rules=$(call firewall-rules list --filter "network~/$NETWORK\\$ AND name~^k8s" --format 'value(name)')
for rule in $rules; do
  name=\${rule#k8s-fw-}
  remove forwarding-rules "target~/$name\\$ OR backendService~/$name\\$"
  for kind in target-pools backend-services http-health-checks health-checks network-endpoint-groups; do
    remove "$kind" "name~^$name\\$"
  done
done
for rule in $rules; do call firewall-rules delete "$rule"; done`

/**
 * Shell scripts that delete the cloud resources that Kubernetes left behind for one cluster, by
 * cloud.
 */
export const CLEANUP_SCRIPTS = { aws: AWS, gcp: GCP } as const
