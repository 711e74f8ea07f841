# An image with only Pangea's executables and toxiproxy's client: no shell, and a non-root user.
FROM golang:1.27.5 AS build
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags='-s -w' -o /out/ ./cmd/region ./cmd/router ./cmd/chaos ./cmd/toxiproxy github.com/Shopify/toxiproxy/v2/cmd/cli
RUN mv /out/cli /out/toxiproxy-cli && mkdir /data

FROM scratch
COPY --from=build /out/ /
COPY --from=build --chown=65532:65532 /data /var/lib/pangea
WORKDIR /etc/pangea
USER 65532:65532
