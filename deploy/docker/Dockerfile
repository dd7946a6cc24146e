# An image with nothing in it but the program, the libraries it needs and the certificates of the authorities: no shell,
# no package manager, and nobody who is root.
#
#   docker build --file deploy/docker/Dockerfile --tag wxkeeper:0.1.0 .
#
# Run it with --read-only and a restart policy. Only a node without Redis writes anything: give it a volume at
# /var/lib/wxkeeper. The configuration is mounted, or given in variables (deploy/compose.yaml).
#
# The health check asks http://127.0.0.1:2130 whether the node is stuck: with node.tls, or another
# node.listen, tell it the address of the node in WXKEEPER_URL.

FROM swift:6.3-bookworm AS build
WORKDIR /source
COPY . .
ARG WXKEEPER_COMMIT
RUN deploy/package.sh && deploy/docker/tree.sh .build/packages/wxkeeper_*.deb /tree && mkdir /state

FROM scratch
COPY --from=build /tree /
COPY --from=build --chown=65532:65532 /state /var/lib/wxkeeper
ENV STATE_DIRECTORY=/var/lib/wxkeeper
USER 65532:65532
EXPOSE 2130
HEALTHCHECK --interval=5s --timeout=4s --start-period=30s CMD ["/usr/bin/wxkeeper", "health", "--live"]
ENTRYPOINT ["/usr/bin/wxkeeper"]
CMD ["serve", "--config", "/etc/wxkeeper/wxkeeper.yaml"]
