package clienterror

import (
	"redislab/lab/evidence/kinds"
)

// table begins with the errors that say most, which are the causes of later ones. Texts are in lower case. One that several clients
// share is listed once.
//
// "server" is a reply of Redis or Valkey. Some clients drop its first word, so there is also a text from the rest.
// "system" is the kernel, a runtime, systemd, Docker or Kubernetes. "other" is a wording that no current client is known to have.
var table = []entry{
	{kinds.ClientMisconf, []wording{
		of("server", "misconf redis", "misconf valkey", "misconf errors", "configured to save rdb snapshots"),
	}},
	{kinds.ClientOOM, []wording{
		of("server", "oom command not allowed", "command not allowed when used memory"),
	}},
	{kinds.ClientReadOnly, []wording{
		of("server", "against a read only", "against a read-only"),
		of("server", "unblocked force unblock from blocking operation"), // its master has become a replica
		of("server", "redirect ").when(matches(`\bREDIRECT \S+:\d`)),    // a replica of Valkey names its master
		of("redis-py", "readonlyerror", "the previous master is now a slave"),
		of("StackExchange.Redis", "cannot be issued to a replica", "cannot be issued to a slave"),
		of("Lettuce", "redisreadonlyexception"),
		of("Predis", "expected master, got slave", "expected master but got slave"),
		of("redis-rb", "expected to connect to a master, but"),
		of("rueidis", "redis role is not master"),
		of("valkey-go", "valkey role is not master"),
	}},
	{kinds.ClientNoReplicas, []wording{
		of("server", "noreplicas not enough", "not enough good replicas", "not enough good slaves"),
	}},
	{kinds.ClientUnserved, []wording{
		of("server", "hash slot not served"),
		of("redis-py", "slotnotcovered", "all slots are not covered", "not covered by the cluster"),
		of("Redisson", "not all slots covered"),
		of("Jedis", "cluster slots have holes", "cluster slots list is empty"),
		of("Lettuce", "cannot determine a partition for slot"),
		of("Spring Data Redis", "could not find master node serving slot"),
		of("phpredis", "is not covered by any node in this cluster"),
		of("redis-rs", "missing slot coverage"),
		of("rueidis", "the slot has no redis node"),
		of("valkey-go", "the slot has no valkey node"),
	}},
	{kinds.ClientClusterDown, []wording{
		of("server", "clusterdown", "the cluster is down"),
	}},
	{kinds.ClientLoading, []wording{
		of("server", "is loading the dataset"),
		of("redis-py", "busyloadingerror"),
	}},
	{kinds.ClientMasterDown, []wording{
		of("server", "masterdown link with", "link with master is down and"),
	}},
	{kinds.ClientBusy, []wording{
		of("server", "is busy running a script", "busy redis is busy", "busy valkey is busy", "unkillable sorry"),
	}},
	{kinds.ClientMaxClients, []wording{
		of("server", "max number of clients"),
	}},
	{kinds.ClientProtected, []wording{
		of("server", "running in protected mode"),
	}},
	{kinds.ClientNeedlessAuth, []wording{
		of("server", "but no password is set", "without any password configured"),
	}},
	{kinds.ClientWrongPass, []wording{
		of("server", "wrongpass").when(matches(`(?i)wrongpass\b`)),
		of("server", "invalid username-password pair", "err invalid password"),
		of("redis-py", "authenticationerror: invalid password", "authenticationerror: invalid username or password").when(namesClient),
		of("StackExchange.Redis", "there was an authentication failure; check"),
		of("phpredis", "auth failed while reconnecting"),
		of("redis-rs", "password authentication failed").when(matches(`- AuthenticationFailed`)),
	}},
	{kinds.ClientNoAuth, []wording{
		of("server", "noauth "),
		of("redis-py", "authenticationerror: authentication required"),
		of("redis-rs", "noauth: authentication required", `noauth": authentication required`),
	}},
	{kinds.ClientNoPerm, []wording{
		of("server", "noperm ", "has no permissions to", "no permissions to access a key", "no permissions to access a channel"),
	}},
	{kinds.ClientCrossSlot, []wording{
		of("server", "crossslot", "hash to the same slot"),
		of("go-redis", "all keys to be in the same slot"),
		of("redis-py", "same key slot", "send commands on different slots"),
		of("Jedis", "keys must have same slot", "command with multiple hash slots"),
		of("ioredis", "same slots allocation group"),
		of("StackExchange.Redis", "operations must involve a single slot"),
		of("phpredis", "map to the same slot"),
		of("redis-rs", "crossed slots in pipeline"),
	}},
	{kinds.ClientWrongType, []wording{
		of("server", "wrongtype op", "holding the wrong kind of value"),
	}},
	{kinds.ClientExecAbort, []wording{
		of("server", "execabort", "transaction discarded because of previous errors"),
	}},
	{kinds.ClientNoScript, []wording{
		of("server", "noscript no matching", "no matching script. please use eval"),
		of("redis-py", "noscripterror: no matching script"),
		of("redis-rs", "noscript: no matching script"),
	}},
	{kinds.ClientTryAgain, []wording{
		of("server", "tryagain multiple keys", "multiple keys request during rehashing"),
	}},
	{kinds.ClientNoCluster, []wording{
		of("server", "cluster support disabled"),
		of("redis-cli", "is not configured as a cluster node"),
		of("redis-py", "cluster mode is not enabled"),
	}},
	{kinds.ClientSelect, []wording{
		of("server", "select is not allowed in cluster", "db index is out of range"),
		of("StackExchange.Redis", "cannot switch to database"),
	}},
	{kinds.ClientNotEmpty, []wording{
		of("redis-cli", "is not empty. either the node", "node is not empty"),
		of("server", "is already busy").when(matches(`(?i)slot \S+ is already busy`)),
	}},
	{kinds.ClientHasSlots, []wording{
		of("redis-cli", "reshard data away"),
	}},
	{kinds.ClientNodeAddress, []wording{
		of("server", "invalid node address", "err unknown node"),
		of("redis-cli", "invalid address format"),
	}},
	{kinds.ClientMigrate, []wording{
		of("server", "target instance replied with error", "ioerr error or timeout"),
		of("redis-cli", "calling migrate"),
	}},
	{kinds.ClientArguments, []wording{
		of("server", "wrong number of arguments for", "err syntax error", "err value is not", "invalid expire time", "error running script", "@user_script"),
		of("server", "value is not an integer or out of range", "value is not a valid float").when(namesClient),
		of("redis-py", "responseerror: syntax error"),
	}},
	{kinds.ClientProtocol, []wording{
		of("server", "protocol error"),
		of("system", "wrong version number", "certificate verify failed"),
		of("Jedis", "unknown reply:"),
		of("go-redis", "redis: can't parse", "redis: invalid reply"),
		of("Predis", "unknown response prefix"),
		of("redis-rb", "unknown sigil type"),
		of("hiredis", "ssl_connect failed"),
	}},
	{kinds.Killed, []wording{
		of("system", "exited with code 137", "status=9/kill"),
	}},
	{kinds.ServiceFailed, []wording{
		of("system", ".service: failed with", ".service failed because", "operation timed out. terminating",
			"active: failed", ".service: main process exited"),
	}},
	{kinds.PodFailed, []wording{
		of("system", "crashloopbackoff", "probe failed", "back-off restarting"),
	}},
	{kinds.ClientJoin, []wording{
		of("redis-cli", "waiting for the cluster to join"),
	}},
	{kinds.ClientTooFew, []wording{
		of("redis-cli", "requires at least 3 master", "requires at least 3 primary"),
	}},
	{kinds.UnassignedSlots, []wording{
		of("redis-cli", "not all 16384 slots are covered"),
	}},
	{kinds.SlotsDisagree, []wording{
		of("redis-cli", "nodes don't agree about"),
		of("redis-py", "startup_nodes could not agree"),
	}},
	{kinds.OpenSlot, []wording{
		of("redis-cli", "the following slots are open", "has slots in importing", "has slots in migrating"),
	}},
	{kinds.NoReplica, []wording{
		of("server", "nogoodslave"),
	}},
	{kinds.NoQuorum, []wording{
		of("server", "noquorum "),
	}},
	{kinds.ClientFailoverRuns, []wording{
		of("server", "inprog failover already in progress"),
	}},
	{kinds.HostMemory, []wording{
		of("system", "oomkilled").unless(matches(`(?i)oomkilled"?[:=] ?false`)),
		of("system", "out of memory: kill", "invoked oom-killer", "oom-kill", ") total-vm:"),
	}},
	{kinds.ClientMoved, []wording{
		of("redis-cli", "(error) moved ", "err moved "),
		of("server", ": moved ", "moved ").when(matches(`MOVED \d+ \S*[:.]`)).unless(matches(`Too many Cluster redirections`)),
		of("server", "ask ").when(matches(`\bASK \d+ \S*:\d`)),
		of("redis-py", "movederror"),
		of("Jedis", "moveddataexception"),
		of("StackExchange.Redis", "key has moved to endpoint"),
		of("redis-rs", "moved: ").when(matches(`Moved: \d+ \S*:\d`)),
	}},
	{kinds.ClientUnknownCommand, []wording{
		of("server", "err unknown command", "err unknown subcommand"),
		of("server", "unknown command", "unknown subcommand").when(matches(`with args beginning with|ResponseError: unknown|\. Try [A-Z]+ HELP`)),
	}},
	{kinds.ClientNoMaster, []wording{
		of("server", "no such master with that name"),
		of("go-redis", "sentinels specified in configuration are unreachable", "redis: no sentinels configured"),
		of("redis-py", "masternotfounderror", "no master found for"),
		of("Jedis", "all sentinels down", "not monitored...", "seems to be not monitored"),
		of("Lettuce", "cannot provide redisaddress", "cannot connect to a redis sentinel",
			"cannot obtain master using sentinel", "master is currently unknown"),
		of("Redisson", "can't connect to servers").unless(matches(`according to cluster status`)),
		of("Redisson", "master node is undefined", "sentinel sentinels command returns", "unable to connect to redis sentinel"),
		of("ioredis", "sentinels are unreachable"),
		of("node-redis", "none of the sentinels are available", "couldn't connect to any sentinel", "no valid master node"),
		of("StackExchange.Redis", "sentinel: failed connecting to"),
		of("Predis", "no sentinel server available"),
		of("redis-rb", "no sentinels available"),
		of("redis-rs", "master with given name not found in sentinel", "couldn't open connection to a sentinel"),
		of("other", "is not monitored", "cannot provide redis address", "sentinel is not available", "sentinelmasternotfound"),
	}},
	{kinds.ClientUnresolved, []wording{
		of("system", "enotfound").when(matches(`(?i)\benotfound`)),
		of("system", "unknownhostexception", "no such host", "name or service not known", "getaddrinfo", "failure in name resolution"),
		of("system", "name does not resolve", "nodename nor servname"), // musl and macOS
		of("redis-rs", "could not resolve to any addresses"),
	}},
	{kinds.ClientRefused, []wording{
		of("system", "connection refused", "econnrefused", "actively refused", "拒绝连接", "积极拒绝"),
	}},
	{kinds.ClientUnreachable, []wording{
		of("system", "connect timed out", "connection timed out", "etimedout", "no route to host", "ehostunreach"),
		of("system", "host is unreachable", "operation timed out"), // musl and macOS
		of("system", "cannot assign requested address", "can't assign requested address", "eaddrnotavail").
			unless(hasAny("bind", "listen")),
		of("go-redis", "i/o timeout").when(hasAny("dial tcp")),
		of("redis-py", "timeout connecting to"),
		of("StackExchange.Redis", "is not reachable at this point of time"),
		of("StackExchange.Redis", "connecttimeout").unless(matches(`(?i)connecttimeout\w*"? ?[:=] ?\d`)),
		of("node-redis", "connectiontimeouterror", "error: connection timeout").when(namesClient),
		of("GLIDE", "connection attempt timed out"),
	}},
	{kinds.ClientTimeout, []wording{
		of("system", "read timed out", "i/o timeout"),
		of("redis-py", "timeout reading from", "timeout writing to socket"),
		of("Lettuce", "command timed out", "connection initialization timed out"),
		of("Redisson", "response timeout", "command execution timeout", "still hasn't been written into connection"),
		of("ioredis", "expecting data, but didn't receive any"),
		of("StackExchange.Redis", "timeout performing", "timeout awaiting response", "timeout was reached before the message could be written"),
		of("phpredis", "read error on connection"),
		of("Predis", "stream has been timed out"),
		of("redis-rb", "readtimeouterror", "writetimeouterror").when(namesClient),
		of("hiredis", "recv timeout").when(namesClient),
		of("GLIDE", "request timed out").when(namesClient),
	}},
	{kinds.ClientClosed, []wording{
		of("system", "reset by peer", "econnreset", "broken pipe"),
		of("go-redis", "redis: client is closed"),
		of("redis-py", "closed by server"),
		of("Jedis", "unexpected end of stream", "server has closed the connection", "to a broken connection", "from a broken connection"),
		of("Lettuce", "connection is closed", "connection closed prematurely"),
		of("Lettuce", "exception: connection closed", "exception: connection disconnected").when(namesClient),
		of("Redisson", "channel has been closed! can't write", "unable to write command into connection"),
		of("ioredis", "command aborted due to connection close"),
		of("node-redis", "closed unexpectedly", "the client is closed"),
		of("StackExchange.Redis", "socketclosed", "socketfailure").
			when(matches(`Socket(Closed|Failure) (\(.*\) )?on \S+/(Interactive|Subscription)`)),
		of("phpredis", "server went away", "socket error on read socket"),
		of("phpredis", "went away", "exception: connection lost").when(matches(`Redis server \S+ went away|Redis\w*Exception: Connection lost`)),
		of("Predis", "reading line from the server", "reading bytes from the server", "writing bytes to the server", "connection closed by peer during"),
		of("redis-rb", "connection was closed or lost"),
		of("hiredis", "server closed the connection"),
	}},
	{kinds.ClientRedirects, []wording{
		of("go-redis", "redis: cluster has no nodes"),
		of("redis-py", "ttl exhausted", "cluster cannot be connected"),
		of("Jedis", "no more cluster attempts", "no reachable node", "cluster retry deadline", "initialize cluster slots cache"),
		of("Lettuce", "cannot retrieve initial cluster", "cannot obtain initial redis cluster", "cannot reload redis cluster topology"),
		of("Lettuce", "cannot retrieve cluster partitions", "unable to establish a connection to redis cluster", "not known in the cluster view"),
		of("Redisson", "moved redirection loop detected", "failed masters according to cluster status"),
		of("Redisson", "hasn't been discovered yet").when(namesClient),
		of("Spring Data Redis", "cannot follow cluster redirects", "is your cluster info up to date", "cluster nodes returned with error"),
		of("ioredis", "too many cluster redirections", "failed to refresh slots cache", "none of startup nodes is available"),
		of("node-redis", "all the root nodes are unavailable"),
		of("phpredis", "couldn't map cluster keyspace", "can't communicate with any node in the cluster", "attempting to find data in the correct node"),
		of("Predis", "no connections left in the pool for", "no connections available in the pool").when(namesClient),
		of("redis-rs", "failed to check startup nodes", "didn't get any slots from server", "clusterconnectionnotfound"),
		of("GLIDE", "connection not found for route"),
		of("GLIDE", "failed to create initial connections").when(matches(`Failed to create initial connections ?- `)),
	}},
	{kinds.ClientPool, []wording{
		of("go-redis", "pool timeout", "pool exhausted"),
		of("redis-py", "connectionerror: too many connections", "maxconnectionserror", "connectionerror: no connection available"),
		of("Jedis", "resource from the pool", "waiting for idle object"),
		of("Redisson", "unable to acquire connection!", "unable to acquire connection for subscription"),
		of("node-redis", "timeout waiting for a client after"),
		of("phpredis", "connection limit reached").when(namesClient),
		of("redis-rb", "couldn't checkout a connection in time"),
	}},
	{kinds.ClientNoConnection, []wording{
		of("redis-cli", "could not connect to"),
		of("go-redis", "redis: all ring shards are down", "redis: connection pool: failed to dial"),
		of("Jedis", "failed to connect to", "failed to create socket").when(namesClient),
		of("Lettuce", "unable to connect to", "currently not connected. commands are rejected", "cannot connect redis sentinel at", "cannot reconnect to ["),
		of("Spring Data Redis", "cannot get jedis connection", "redis connection failed"),
		of("ioredis", "maxretriesperrequest").unless(matches(`maxRetriesPerRequest"? ?[:=]|must be null`)),
		of("ioredis", "reached the max retries per request", "enableofflinequeue options is false"),
		of("node-redis", "the client is offline"),
		of("StackExchange.Redis", "no connection is available", "is active/available to service", "not possible to connect to the redis"),
		of("StackExchange.Redis", "connection to redis never succeeded", "because no connection became available", "unabletoconnect on "),
		of("Predis", "no master server available for replication", "no available connection for replication"),
		of("redis-rb", "cannotconnecterror", "too many connection errors happened recently"),
		of("rueidis", "client is closing or unable to connect"),
		of("GLIDE", "no primary node found").when(namesClient),
	}},
}
