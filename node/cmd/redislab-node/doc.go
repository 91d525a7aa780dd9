// Command redislab-node is a Redis-compatible server with redis-server's command line:
//
//	redislab-node [/path/to/redis.conf] [-] [--directive value …]
//	redislab-node --port 7000 --save "" --replicaof 127.0.0.1 7001
//
// With --sentinel, or under the name redis-sentinel, it is a Redis Sentinel:
//
//	redislab-node /path/to/sentinel.conf --sentinel
//
// Under other names, it acts as valkey-server, redis-cli, redis-check-aof or redis-check-rdb. It also has the health
// checks and the cluster keeper that containers need.
//
// The manual is node/README.md. node/VERSIONS.md has the versions that the server imitates, and node/DIFFERENCES.md its
// differences from real servers.
package main
