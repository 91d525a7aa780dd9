// redislab drill sentinel endpoint=master -- node node_redis.js [--fixed]
//
// Counts visits, listens for the new counts, and waits for jobs, until it is killed.
// node-redis 4 has no Sentinel support, so it needs an endpoint.
const { setTimeout: sleep } = require('node:timers/promises');
const { createClient } = require('redis');

const FIXED = process.argv.includes('--fixed');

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

// node-redis 4.5 can crash while it reconnects to an endpoint that closes each connection. So the fix turns that off.
async function runOnNewClient(work) {
  const client = createClient({ url: process.env.REDIS_URL, socket: { reconnectStrategy: () => new Error('lost') } });
  const failed = new Promise((_, reject) => {
    client.on('error', (error) => {
      client.disconnect().catch(() => {});
      reject(error);
    });
  });
  try {
    await Promise.all([failed, client.connect().then(() => work(client))]);
  } finally {
    await client.disconnect().catch(() => {});
  }
}

async function run(name, work) {
  if (FIXED) return retry(name, () => runOnNewClient(work));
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
