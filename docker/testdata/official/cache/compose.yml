# A cache with a password, and a job that waits until the cache is healthy.
services:
  redis:
    image: ${REDIS_IMAGE:-redis:7}
    restart: unless-stopped
    command: redis-server --requirepass ${REDIS_PASSWORD:-secret} --maxmemory 10mb --maxmemory-policy allkeys-lru --save 60 1
    environment:
      REDIS_PASSWORD: ${REDIS_PASSWORD:-secret}
    volumes:
      - cache:/data
    healthcheck:
      test: ["CMD-SHELL", 'redis-cli -a "$$REDIS_PASSWORD" ping | grep PONG']
      interval: 1s
      timeout: 10s
      retries: 60

  warm-up:
    image: ${REDIS_IMAGE:-redis:7}
    command: redis-cli -h redis incr warm-ups
    environment:
      REDISCLI_AUTH: ${REDIS_PASSWORD:-secret}
    depends_on:
      redis:
        condition: service_healthy

volumes:
  cache:
