# The image of a node. Build it in a folder with the archive of the package, from "npm pack":
#
#   docker build --file deploy/docker/Dockerfile --tag rollcall:0.9.0 .

# The image of the etcd project. A cluster can move up by only one release (3.6, 3.7) at a time.
FROM gcr.io/etcd-development/etcd:v3.6.18 AS etcd

FROM node:26-trixie-slim

RUN apt-get update \
  && apt-get install --yes --no-install-recommends tini \
  && rm -rf /var/lib/apt/lists/* \
  && groupadd --gid 10001 rollcall \
  && useradd --uid 10001 --gid 10001 --home-dir /var/lib/rollcall --shell /usr/sbin/nologin rollcall \
  && install -d -m 0700 -o rollcall -g rollcall /var/lib/rollcall /var/backups/rollcall \
  && install -d /etc/rollcall

COPY --from=etcd /usr/local/bin/etcd /usr/local/bin/etcd
COPY rollcall-0.9.0.tgz /tmp/rollcall.tgz
RUN npm install --global --ignore-scripts --no-audit --no-fund --cache /tmp/npm /tmp/rollcall.tgz \
  && rm -rf /tmp/npm /tmp/rollcall.tgz /tmp/node-compile-cache

# A number, so that Kubernetes can check that it is not root.
USER 10001:10001
EXPOSE 7070 7071 8070

# tini passes SIGTERM only to the node, which stops its etcd last. It also reaps the shell that
# each ended etcd leaves behind.
ENTRYPOINT ["tini", "--", "rollcall"]
CMD ["server", "--config", "/etc/rollcall/rollcall.yaml"]
