# The BatonMQ distribution, with the layout and user of RocketMQ's image.
#   docker build -f deploy/docker/Dockerfile -t batonmq .
# BASE: any Linux with glibc, a shell, Node.js 26 or later, and npm.
ARG BASE=node:26-bookworm-slim

FROM ${BASE} AS build
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts \
 && npm run dist -- --skip-packages

FROM ${BASE}
LABEL org.opencontainers.image.title="BatonMQ" \
      org.opencontainers.image.description="A RocketMQ-compatible cluster with automatic failover" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="0.1.0"
# Publishing a port is the choice of who may connect, so the servers admit everyone who reaches them.
ENV ROCKETMQ_HOME=/home/rocketmq/batonmq \
    HOME=/home/rocketmq \
    BATONMQ_LOG_OUTPUT=stderr \
    BATONMQ_BIND_ADDRESS=0.0.0.0 \
    NODE_ENV=production
ENV PATH=${ROCKETMQ_HOME}/bin:${PATH}
COPY --from=build /src/dist/batonmq ${ROCKETMQ_HOME}
COPY deploy/docker/docker-entrypoint.sh ${ROCKETMQ_HOME}/bin/
# The user owns its home and the configuration, but not the programs. Not every base image has useradd.
# The link puts the name server's default kvConfigPath on the volume, which is writable even if the root is not.
RUN echo 'rocketmq:*:3000:3000::/home/rocketmq:/bin/sh' >>/etc/passwd \
 && echo 'rocketmq:*:3000:' >>/etc/group \
 && chmod 755 ${ROCKETMQ_HOME}/bin/docker-entrypoint.sh \
 && mkdir /home/rocketmq/store \
 && ln -s store /home/rocketmq/namesrv \
 && chown 3000:3000 /home/rocketmq /home/rocketmq/store \
 && chown -R 3000:3000 ${ROCKETMQ_HOME}/conf
# Kubernetes can verify runAsNonRoot only for a number.
USER 3000:3000
WORKDIR ${ROCKETMQ_HOME}/bin
VOLUME /home/rocketmq/store
# 9876 name server; 9877 controller; 10909, 10911, 10912 broker; 8080, 8081 proxy; 9870 health and metrics
EXPOSE 9876 9877 10909 10911 10912 8080 8081 9870
ENTRYPOINT ["/home/rocketmq/batonmq/bin/docker-entrypoint.sh"]
