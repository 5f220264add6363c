#!/usr/bin/env bash
# Kubernetes' documentation of CRDs says that a null in a field that is not nullable is pruned, and replaced by the default if there is one. That holds
# for a create. Server-side apply fills in the default too, but does not prune: a manifest with an optional key and nothing below it, which
# `kubectl create` and `kubectl apply` take, is refused by `kubectl apply --server-side`.
#
# Seen with kubernetes-server 1.34.3: 201 for both fields in a create; in an apply 201 for the field with a default, and 422 "must be of type object"
# for the one without. Needs micromamba, curl and openssl.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --quiet --yes --override-channels --channel=conda-forge --root-prefix="$folder/downloads" \
  --prefix="$folder/conda" kubernetes-server==1.34.3 etcd==3.4.16
openssl genrsa -out key.pem 2048 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens
conda/bin/etcd --listen-client-urls=http://127.0.0.1:15479 --advertise-client-urls=http://127.0.0.1:15479 \
  --listen-peer-urls=http://127.0.0.1:15480 >etcd.log 2>&1 &
conda/bin/kube-apiserver --etcd-servers=http://127.0.0.1:15479 --bind-address=127.0.0.1 --secure-port=16543 --endpoint-reconciler-type=none \
  --advertise-address=127.0.0.1 --cert-dir=certificates --token-auth-file=tokens --service-account-issuer=https://example.com \
  --service-account-key-file=key.pem --service-account-signing-key-file=key.pem --feature-gates=WatchList=false >server.log 2>&1 &

# Prints the status of a request: path, then curl's further words.
ask() {
  curl --silent --insecure --noproxy '*' --max-time 30 --header "Authorization: Bearer $token" --output answer --write-out '%{http_code}' \
    "https://127.0.0.1:16543$1" "${@:2}" || true
}
await() { for _ in $(seq 120); do [[ $(ask "$1") == 200 ]] && break || sleep 1; done; }
create() { ask "$1" --header 'Content-Type: application/json' --data "$2"; }
apply() { ask "$1?fieldManager=probe" --request PATCH --header 'Content-Type: application/apply-patch+yaml' --data "$2"; }
thing() { echo '{"apiVersion":"example.com/v1","kind":"Thing","metadata":{"name":"'"$1"'"},"spec":{"'"$2"'":null}}'; }

await /readyz
create /apis/apiextensions.k8s.io/v1/customresourcedefinitions '{"metadata":{"name":"things.example.com"},"spec":{"group":"example.com",
  "scope":"Cluster","names":{"kind":"Thing","plural":"things"},"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":
  {"type":"object","properties":{"spec":{"type":"object","properties":{"defaulted":{"type":"object","default":{}},"optional":{"type":"object"}}}}}}}]}}' >/dev/null
things=/apis/example.com/v1/things
await $things
seen="$(create $things "$(thing a defaulted)") $(create $things "$(thing b optional)")"
seen="$seen $(apply $things/c "$(thing c defaulted)") $(apply $things/d "$(thing d optional)")"
echo "null with and without a default, created and then applied: $seen"
grep -m1 '"message"' answer
[[ $seen == '201 201 201 422' ]] && grep -q 'must be of type object' answer || { echo 'changed: expected 201 201 201 422'; exit 1; }
