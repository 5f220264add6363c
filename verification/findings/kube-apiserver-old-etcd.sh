#!/usr/bin/env bash
# conda-forge's newest kube-apiserver starts on conda-forge's newest etcd, reports itself ready and serves lists. But a watch that names no resource
# version, the oldest form of a watch, gets one ERROR event and ends, although the client asked for nothing new. Controllers that watch in this form
# keep running on stale data. With --feature-gates=WatchList=false (streamed lists, on by default in 1.34) the same watches work.
#
# Seen with kubernetes-server 1.34.3 and etcd 3.4.16. With allowWatchBookmarks: "a watch stream was requested by the client but the required storage
# feature RequestWatchProgress is disabled". Without: "Timeout: Too large resource version". Needs micromamba, curl and openssl.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --quiet --yes --override-channels --channel=conda-forge --root-prefix="$folder/downloads" \
  --prefix="$folder/conda" kubernetes-server==1.34.3 etcd==3.4.16
openssl genrsa -out key.pem 2048 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens
conda/bin/etcd --listen-client-urls=http://127.0.0.1:15379 --advertise-client-urls=http://127.0.0.1:15379 \
  --listen-peer-urls=http://127.0.0.1:15380 >etcd.log 2>&1 &

get() { curl --silent --insecure --noproxy '*' --max-time 30 --header "Authorization: Bearer $token" "https://127.0.0.1:16443$1" || true; }
# Writes the first events of two watches to a file, from an API server with these further flags.
first_events() {
  conda/bin/kube-apiserver --etcd-servers=http://127.0.0.1:15379 --bind-address=127.0.0.1 --secure-port=16443 --endpoint-reconciler-type=none \
    --advertise-address=127.0.0.1 --cert-dir=certificates --token-auth-file=tokens --service-account-issuer=https://example.com \
    --service-account-key-file=key.pem --service-account-signing-key-file=key.pem "${@:2}" >server.log 2>&1 &
  for _ in $(seq 120); do [[ $(get /readyz) == ok ]] && break || sleep 1; done
  for bookmarks in true false; do
    get "/api/v1/namespaces?watch=true&timeoutSeconds=8&allowWatchBookmarks=$bookmarks" | sed -n 1p >>"$1"
  done
  kill $!
  wait $! || true
}
first_events default.json
first_events without.json --feature-gates=WatchList=false
echo 'by default:' && cut -c1-240 default.json
echo 'without WatchList:' && cut -c1-60 without.json
grep -q '"ERROR".*RequestWatchProgress is disabled' default.json && grep -q '"ERROR".*Too large resource version' default.json &&
  [[ $(grep -c '"type":"ADDED"' without.json) == 2 ]] || { echo 'changed: expected two ERROR events, then two ADDED ones'; exit 1; }
