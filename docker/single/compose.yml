# One server: redis-cli -p 6379, or the port in REDISLAB_PORT. From other containers of its network: node-1:6379.
#
# "build path … does not exist" or "pull access denied" means that the image is missing: run `make image` at the top of the repository.
# `docker/up single` does that for you.
services:
  node-1:
    image: redislab-node
    build: {context: ../../bin, dockerfile: ../docker/Dockerfile, target: node, args: [BASE]}
    ports: ["127.0.0.1:${REDISLAB_PORT:-6379}:6379"]
    volumes: ["node-1:/data"]

volumes:
  node-1:
