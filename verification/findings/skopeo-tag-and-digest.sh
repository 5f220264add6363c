#!/usr/bin/env bash
# NAME:TAG@DIGEST is a valid image reference: Docker, containerd and Kubernetes pull it by its digest, and it is the usual way to pin an image.
# `skopeo inspect` refuses it before it asks the registry. The same image as NAME:TAG or NAME@DIGEST is found.
#
# Seen with skopeo 1.22.0 (and Debian's 1.9.3): "Docker references with both a tag and digest are currently not supported". Needs micromamba and python3.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --quiet --yes --override-channels --channel=conda-forge --root-prefix="$folder/downloads" \
  --prefix="$folder/conda" skopeo==1.22.0 >/dev/null

# Static files are enough of a registry for reading a manifest.
manifest='{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[]}'
digest=sha256:$(printf %s "$manifest" | sha256sum | cut -d' ' -f1)
mkdir -p files/v2/shop/manifests
printf %s "$manifest" | tee files/v2/shop/manifests/1.0 >"files/v2/shop/manifests/$digest"
mkfifo started
python3 -u -m http.server --bind 127.0.0.1 --directory files 0 >started 2>/dev/null &
exec 3<started
read -r _ _ _ _ _ port _ <&3

inspect() { conda/bin/skopeo inspect --raw --no-creds --tls-verify=false "docker://127.0.0.1:$port/shop$1" 2>&1; }
for version in :1.0 "@$digest"; do
  [[ $(inspect "$version") == "$manifest" ]] || { echo "changed: expected the manifest for shop$version"; exit 1; }
done
seen=$(inspect ":1.0@$digest" || true)
echo "skopeo 1.22.0 finds the image by tag and by digest. With both: ${seen##*: }"
[[ $seen == *'both a tag and digest are currently not supported'* ]] || { echo 'changed: expected a refusal'; exit 1; }
