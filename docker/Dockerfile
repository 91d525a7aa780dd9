# `make image` builds three images from the files that it puts into bin/, the build context. docker/base-image provides the base.
#
#   docker run redislab-node [redis-server's arguments]
#   docker run redislab-redis redis-server --maxmemory 10mb
#   docker run -it redislab
ARG BASE=debian:bookworm-slim

# Debian, with the tools that health checks and start scripts use beyond its essential packages. A base without apt is taken as it is.
FROM $BASE AS system
USER root
ARG TOOLS="gosu netcat-openbsd procps"
RUN set -e; if command -v apt-get && ! dpkg -s $TOOLS >/dev/null 2>&1; then \
        apt-get update; apt-get install -y --no-install-recommends $TOOLS; rm -rf /var/lib/apt/lists/*; fi; \
    command -v ash || ln -s sh /bin/ash

# What both server images have.
FROM system AS server
# Any user may create files in these folders, because compose files choose their own user and write sentinel.conf as if they were root.
# That must not lead to root: no program is setuid, and the list of preloaded libraries already exists.
RUN set -e; writable="/data /etc /etc/redis /usr/local/etc/redis"; mkdir -p $writable /usr/local/bin; chmod 1777 $writable; \
    find / -xdev -type f -perm /6000 -exec chmod a-s {} +; touch /etc/ld.so.preload; \
    for name in server sentinel cli check-aof check-rdb; do ln -sf /redislab-node /usr/local/bin/redis-$name; done
WORKDIR /data
EXPOSE 6379
# In an image, the program runs commands such as `sh -c …`, and protected mode is off. -e REDISLAB_CONF_<DIRECTIVE>=value sets any directive.
ENV REDISLAB_IN_IMAGE=yes REDISLAB_STARTED=/dev/shm/redislab
HEALTHCHECK --interval=5s --timeout=4s --retries=3 --start-period=60s CMD ["/redislab-node", "--health"]
COPY docker-entrypoint.sh /usr/local/bin/
COPY redislab-node *LICENSE* /

# A server, sentinel or cluster node that is never root.
FROM server AS node
RUN echo redis:x:1000:1000::/data:/bin/sh >>/etc/passwd && echo redis:x:1000: >>/etc/group && chown 1000:1000 /data
USER 1000:1000
VOLUME /data
ENTRYPOINT ["/redislab-node"]

# The replacement for the official image: it starts as root, and has the same user.
FROM server AS redis
RUN echo redis:x:999:999::/data:/bin/sh >>/etc/passwd && echo redis:x:999: >>/etc/group && chown 999:999 /data
VOLUME /data
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]

# The terminal program, which runs the nodes of its lessons inside its own container.
FROM system AS redislab
# redis-cli is for docker exec. There must be no redis-server, which the lab would take for real Redis.
RUN mkdir -p /data /tmp/data && chown 1000:1000 /data /tmp/data && ln -sf /redislab-node /bin/redis-cli
USER 1000:1000
WORKDIR /data
VOLUME /data
# The nodes' files. As a volume, the folder can be written with --read-only too.
VOLUME /tmp/data
ENV XDG_STATE_HOME=/data TMPDIR=/tmp/data TERM=xterm-256color REDISLAB_IN_CONTAINER=yes
ENTRYPOINT ["/redislab"]
COPY redislab redislab-node *LICENSE* /
