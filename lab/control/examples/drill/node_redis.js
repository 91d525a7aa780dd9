// redislab drill sentinel endpoint=master -- node node_redis.js
//
// Counts visits, listens for the new counts, and waits for jobs, until it is killed.
// node-redis 4 has no Sentinel support, so it needs an endpoint.
// The endpoint closes connections to a former master, so the defaults are enough, and --fixed changes nothing.
const { setTimeout: sleep } = require('node:timers/promises');
const { createClient } = require('redis');

async function connect(name) {
  const client = createClient({ url: process.env.REDIS_URL });
  client.on('error', (error) => console.error(`${name}: ${error}`));
  await client.connect();
  return client;
}

async function retry(name, step) {
  for (;;) {
    try {
      return await step();
    } catch (error) {
      console.error(`${name}: ${error}`);
      await sleep(500);
    }
  }
}

async function run(name, work) {
  const client = await retry(name, () => connect(name));
  await retry(name, () => work(client));
}

run('write', async (client) => {
  for (;;) {
    await client.publish('{shop}:news', String(await client.incr('{shop}:visits')));
    await sleep(200);
  }
});

// The client subscribes again by itself when it reconnects.
run('listen', (client) => client.subscribe('{shop}:news', () => {}));

run('take job', async (client) => {
  for (;;) await client.blPop('{shop}:jobs', 2);
});
