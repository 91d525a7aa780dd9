<?php
// redislab drill sentinel -- php phpredis.php [--fixed]
//
// Counts visits, listens for the new counts, and waits for jobs, until it is killed.

define('FIXED', in_array('--fixed', $argv));
if (FIXED) {
    // The default is 60 seconds. The timeout must be longer than BLPOP's, and than the gaps between messages.
    ini_set('default_socket_timeout', '3');
}

function findMaster(): array
{
    if (!getenv('REDIS_SENTINELS')) {
        $url = parse_url(getenv('REDIS_URL'));
        return [$url['host'], $url['port']];
    }
    foreach (explode(',', getenv('REDIS_SENTINELS')) as $address) {
        [$host, $port] = explode(':', $address);
        try {
            $sentinel = new RedisSentinel($host, (int) $port);
            if ($master = $sentinel->getMasterAddrByName(getenv('REDIS_MASTER_NAME'))) {
                return [$master[0], (int) $master[1]];
            }
        } catch (RedisException $error) {
            error_log("sentinel $address: {$error->getMessage()}");
        }
    }
    throw new RedisException('no sentinel knows the master');
}

// Repeats $step in a child process, since PHP has no threads. Returns the child's ID.
function repeat(string $name, callable $step): int
{
    if ($child = pcntl_fork()) {
        return $child > 0 ? $child : throw new RuntimeException('fork failed');
    }
    while (true) {
        try {
            $redis = new Redis();
            $redis->connect(...findMaster());
            // A former master may still answer, so the fix asks the sentinels again every 10 seconds.
            $renewAt = FIXED ? time() + 10 : INF;
            while (time() < $renewAt) {
                $step($redis);
            }
        } catch (RedisException $error) {
            error_log("$name: {$error->getMessage()}");
            usleep(500_000);
        }
    }
}

$children = [
    repeat('write', function ($redis) {
        $redis->publish('{shop}:news', $redis->incr('{shop}:visits'));
        usleep(200_000);
    }),
    repeat('listen', fn ($redis) => $redis->subscribe(['{shop}:news'], fn () => null)),
    repeat('take job', fn ($redis) => $redis->blPop(['{shop}:jobs'], 2)),
];

pcntl_async_signals(true);
pcntl_signal(SIGTERM, fn () => null, false); // interrupts the wait
pcntl_wait($status);
foreach ($children as $child) {
    posix_kill($child, SIGTERM);
}
