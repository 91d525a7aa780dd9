// redislab up sentinel --speed 20 -- mvn test
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static redis.clients.jedis.params.SetParams.setParams;

import com.google.gson.Gson;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisConnectionException;

class FaultsTest {
    static final HttpClient HTTP = HttpClient.newHttpClient();

    record Reply(boolean ok, Object answer, String error, String code, Map<String, String> env) {}

    /** Runs a command and returns its reply. Skips the test if the backend lacks the command. */
    static Reply lab(String command) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(System.getenv("REDISLAB_URL")))
                .POST(HttpRequest.BodyPublishers.ofString(command)).build();
        var reply = new Gson().fromJson(HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body(), Reply.class);
        assumeFalse("unsupported".equals(reply.code()), reply.error());
        assertTrue(reply.ok(), command + ": " + reply.error());
        return reply;
    }

    /** env is System.getenv(), or the env in the reply to "client NAME". */
    static JedisSentinelPool pool(Map<String, String> env) {
        // 5 s on the lab's clock, but long enough for a busy machine.
        int timeout = (int) Math.max(1000, 5000 / Double.parseDouble(env.get("REDISLAB_SPEED")));
        var sentinels = Set.of(env.get("REDIS_SENTINELS").split(","));
        return new JedisSentinelPool(env.get("REDIS_MASTER_NAME"), sentinels, new GenericObjectPoolConfig<>(), timeout);
    }

    @BeforeEach
    void reset() throws Exception {
        lab("reset");
    }

    @Test
    void killedMaster() throws Exception {
        try (var pool = pool(System.getenv())) {
            try (var db = pool.getResource()) {
                db.rpush("orders", "tea");
                assertEquals(2, db.waitReplicas(2, 0)); // both replicas have the order
            }

            lab("kill master");
            var newMaster = lab("wait-failover").answer();
            lab("settle"); // meanwhile the sentinels tell the pool

            try (var db = pool.getResource()) { // the same pool finds the new master
                db.rpush("orders", "milk");
            }
            assertEquals(List.of("tea", "milk"), lab("@" + newMaster + " LRANGE orders 0 -1").answer());
        }
    }

    @Test
    void splitBrain() throws Exception {
        try (var pool = pool(System.getenv()); var stale = pool.getResource()) {
            stale.rpush("orders", "tea");
            assertEquals(2, stale.waitReplicas(2, 0));

            lab("isolate master"); // from the other nodes, but not from clients
            lab("wait-failover");
            assertEquals(2, stale.rpush("orders", "milk")); // both masters acknowledge a second order
            try (var newPool = pool(System.getenv()); var db = newPool.getResource()) {
                assertEquals(2, db.rpush("orders", "rice"));
            }

            lab("settle"); // the old master becomes a replica, and loses its order
            assertEquals(List.of("tea", "rice"), lab("@master LRANGE orders 0 -1").answer());
        }
    }

    @Test
    void lostReply() throws Exception {
        try (var pool = pool(System.getenv())) {
            lab("lose-reply master incrby");
            try (var db = pool.getResource()) {
                assertThrows(JedisConnectionException.class, () -> db.incrBy("balance", 10));
            }

            try (var db = pool.getResource()) {
                assertEquals(20, db.incrBy("balance", 10)); // a retry pays twice
            }
        }
    }

    @Test
    void cutOffClient() throws Exception {
        try (var eastPool = pool(lab("client east").env()); var westPool = pool(System.getenv())) {
            try (var east = eastPool.getResource(); var west = westPool.getResource()) {
                assertEquals("OK", east.set("lock", "east", setParams().nx().ex(2)));

                lab("cut client-east *");
                assertThrows(JedisConnectionException.class, () -> east.get("lock"));
                lab("wait 3s"); // on the lab's clock
                assertEquals("OK", west.set("lock", "west", setParams().nx()));
            }

            lab("heal");
            try (var east = eastPool.getResource()) {
                assertEquals("west", east.get("lock")); // east lost the lock without releasing it
            }
        }
    }
}
