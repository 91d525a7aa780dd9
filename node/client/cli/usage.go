package cli

import "redislab/node/redis/version"

// versionLine returns the answer to --version. It names the release that a server in the same environment reports.
func versionLine(getenv func(string) string) string {
	v, _ := version.FromEnvironment(getenv) // a wrong name is for the server to report
	return "redis-cli " + v.RedisRelease() + "\n"
}

const usage = `
Usage: redis-cli [OPTIONS] [cmd [arg [arg ...]]]

This is Redis Lab's redis-cli. It has the options below and refuses all others.
Without a command, it reads commands from standard input, one a line.

Connection:
  -h HOST            Host of the server (127.0.0.1).
  -p PORT            Port of the server (6379).
  -s PATH            Unix socket, instead of host and port.
  -t SECONDS         Give up connecting after this time, for example 0.5.
  -4, -6             Prefer the IPv4 or the IPv6 addresses of the host.
  -u URI             redis://USER:PASSWORD@HOST:PORT/DB, or rediss:// for TLS.
  -a, --pass WORD    Password. REDISCLI_AUTH keeps it off the command line.
  --user NAME        ACL user that the password belongs to.
  --no-auth-warning  Don't warn about a password on the command line.
  -n DB              Number of the database.
  -2, -3             Speak RESP2 (the default) or RESP3.
  -c                 Follow a cluster's MOVED and ASK replies.
  --tls              Connect with TLS.
  --cacert FILE      Trust these authorities instead of the system's.
  --cert FILE        The client's certificate.
  --key FILE         The client's private key.
  --sni NAME         Server name to send in the handshake.
  --insecure         Don't check the server's certificate.

Commands and replies:
  -r COUNT           Send the command COUNT times; -1 means for ever.
  -i SECONDS         Wait after each command, for example 0.1.
  -x                 Take the last argument from standard input.
  -e                 Exit with status 1 if the reply is an error.
  --raw              Print replies as they are (the default without a terminal).
  --no-raw           Print replies with types and quotes.
  --csv              Print replies as comma-separated values.
  -d TEXT            Put TEXT between the items of a raw reply (a line end).

Other modes:
  --pipe             Send standard input as it is, and count the replies.
  --scan             List the keys with SCAN.
  --pattern GLOB     List only the keys that match.
  --count N          Ask SCAN for about N keys at a time (10).
  --bigkeys          Find the biggest key of each type.
  --eval FILE        Run a Lua script: --eval FILE key1 key2 , arg1 arg2
  --version          Print the version of Redis that this program follows.
  --help             Print this text.

` + clusterUsage

const clusterUsage = `Cluster Manager Commands:
  --cluster create HOST:PORT...  Make a cluster of empty nodes.
      --cluster-replicas N       Give each master N replicas.
      --cluster-yes              Don't ask before changing the nodes.
  --cluster check HOST:PORT      Check that the nodes agree and serve all slots.
  --cluster info HOST:PORT       List the masters with their keys and slots.
  --cluster fix HOST:PORT        Close open slots, and assign uncovered ones.
      --cluster-fix-with-unreachable-masters  Reassign their slots, losing keys.
  --cluster add-node NEW_HOST:PORT HOST:PORT  Add an empty node as a master.
      --cluster-slave            Add it as a replica instead.
      --cluster-master-id ID     Its master (the one with the fewest replicas).
  --cluster del-node HOST:PORT ID  Remove a node that has no slots.
  --cluster reshard HOST:PORT    Move slots. It asks for what you leave out:
      --cluster-slots N  --cluster-to ID  --cluster-from ID,ID|all
      --cluster-yes
  --cluster rebalance HOST:PORT  Give each master its share of the slots.
      --cluster-weight ID=N...   Sizes of the shares (1); 0 empties a master.
      --cluster-use-empty-masters  Include masters without slots.
      --cluster-threshold N      Do nothing if all are within N percent (2).
      --cluster-simulate         Only print the moves.
  --cluster call HOST:PORT COMMAND...  Send a command to every node.
      --cluster-only-masters     Leave out the replicas.
      --cluster-only-replicas    Leave out the masters.
  For reshard, rebalance and fix:
      --cluster-pipeline N       Keys in one MIGRATE (10).
      --cluster-timeout MS       Timeout of one MIGRATE (60000).
      --cluster-replace          Overwrite keys that the target has already.
`
