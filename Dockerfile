# Validator, RPC node, load generator and operator in one image; `npm run image` makes it without a container engine.
#
#   docker buildx build --tag registry.example/shardnet:0.6.0 .
#   docker buildx build --platform linux/amd64,linux/arm64 --tag registry.example/shardnet:0.6.0 --push .
#
# Nothing runs on the architecture that it is built for, so no emulation is needed. Both ways take every file of the
# image from the same program (tools/image.ts): what is tested is what ships.

FROM --platform=$BUILDPLATFORM docker.io/library/node:26-trixie-slim AS build
WORKDIR /project
COPY . .
RUN npm ci --include=optional --ignore-scripts --no-audit --no-fund
# BuildKit says for which architecture: what follows differs by it, what is above is done once.
ARG TARGETARCH
RUN node tools/image.ts --platform "linux/${TARGETARCH}" --tree /image

# The tree has Node's libraries too. A distroless base would lack one of them, libatomic.
FROM scratch
COPY --from=build /image/ /
ENV NODE_ENV=production
USER 65532:65532
WORKDIR /app
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/node"]
CMD ["node/src/host/main.js"]
