# `make image` builds three images from the programs that `make build` puts into bin/, the build context. Nothing is pulled.
#
#   docker run redislab-node [redis-server's arguments]
#   docker run redislab-redis redis-server --maxmemory 10mb
#   docker run -it redislab

# A folder that the user will own. A new volume takes content and owner from the image.
FROM scratch AS folder
WORKDIR /own/data

# /bin/sh and the utilities that health checks and start scripts use: one program with many names.
FROM scratch AS shell
COPY redislab-shell /bin/
RUN ["/bin/redislab-shell", "--install", "/bin"]

# A server, sentinel or cluster node. The program comes last, so that a new one is all there is to build.
FROM shell AS node
# Any user may create files in these folders, because compose files choose their own user and write sentinel.conf as if they were root.
RUN set -e; writable="/data /etc /etc/redis /tmp /usr/local/etc/redis"; mkdir -p $writable /usr/local/bin; \
    chown 1000:1000 /data; chmod 1777 $writable; ln -s /bin /usr/bin; \
    for name in redis-server redis-sentinel redis-cli docker-entrypoint.sh; do ln -s /redislab-node /usr/local/bin/$name; done; \
    printf '%s\n' root:x:0:0::/:/bin/sh redis:x:1000:1000::/data:/bin/sh > /etc/passwd; printf '%s\n' root:x:0: redis:x:1000: > /etc/group
USER 1000:1000
WORKDIR /data
VOLUME /data
EXPOSE 6379
# In an image, the program runs commands such as `sh -c …`, and protected mode is off. -e REDISLAB_CONF_<DIRECTIVE>=value sets any directive.
ENV REDISLAB_IN_IMAGE=yes REDISLAB_STARTED=/dev/shm/redislab
HEALTHCHECK --interval=5s --timeout=4s --retries=3 --start-period=60s CMD ["/redislab-node", "--health"]
ENTRYPOINT ["/redislab-node"]
COPY redislab-node *LICENSE* /

# The same, but it starts as root like the official Redis image. For redis-server it gives /data to user 1000 and becomes that user.
FROM node AS redis
USER root
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]

# The terminal program, which runs the nodes of its lessons inside its own container.
FROM scratch AS redislab
COPY --from=folder --chown=1000:1000 /own/ /
COPY --from=folder --chown=1000:1000 /own/ /tmp/
COPY --from=shell /bin/ /bin/
# For docker exec. There must be no redis-server, which the lab would take for real Redis.
RUN ["/bin/ln", "-s", "/redislab-node", "/bin/redis-cli"]
USER 1000:1000
WORKDIR /data
VOLUME /data
# The nodes' files. As a volume, the folder can be written with --read-only too.
VOLUME /tmp/data
ENV XDG_STATE_HOME=/data TMPDIR=/tmp/data TERM=xterm-256color REDISLAB_IN_CONTAINER=yes
ENTRYPOINT ["/redislab"]
COPY redislab redislab-node *LICENSE* /
