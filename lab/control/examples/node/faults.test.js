// redislab up sentinel --speed 20 -- node --test
const assert = require('node:assert/strict');
const { test } = require('node:test');
const { setTimeout } = require('node:timers/promises');
const { createClient } = require('redis');

// 5 s on the lab's clock, but long enough for a busy machine.
const timeout = Math.max(1000, 5000 / process.env.REDISLAB_SPEED);

// Runs a command and returns its reply.
async function lab(command) {
  const reply = await (await fetch(process.env.REDISLAB_URL, { method: 'POST', body: command })).json();
  if (!reply.ok) throw Object.assign(new Error(`${command}: ${reply.error}`), { code: reply.code });
  return reply;
}

// Runs a test in a clean lab, and skips it if the backend lacks a command.
function labTest(name, body) {
  test(name, async (t) => {
    await lab('reset');
    await body(t).catch((error) => {
      if (error.code !== 'unsupported') throw error;
      t.skip(error.message);
    });
  });
}

async function dial(t, addr) {
  const client = createClient({ url: `redis://${addr}`, socket: { reconnectStrategy: (_, cause) => cause ?? new Error('closed') } });
  client.on('error', () => {}); // commands fail with the same error
  await client.connect();
  t.after(() => client.isOpen && client.disconnect());
  return client;
}

// Asks a sentinel for the master, and connects to it. env is process.env, or the env in the reply to "client NAME".
async function connect(t, env = process.env) {
  const sentinel = await dial(t, env.REDIS_SENTINELS.split(',')[0]);
  const [host, port] = await sentinel.sendCommand(['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', env.REDIS_MASTER_NAME]);
  return dial(t, `${host}:${port}`);
}

labTest('killed master', async (t) => {
  const db = await connect(t);
  await db.rPush('orders', 'tea');
  assert.equal(await db.wait(2, 0), 2); // both replicas have the order

  await lab('kill master');
  const { answer: newMaster } = await lab('wait-failover');

  await assert.rejects(db.ping());
  await (await connect(t)).rPush('orders', 'milk');
  assert.deepEqual((await lab(`@${newMaster} LRANGE orders 0 -1`)).answer, ['tea', 'milk']);
});

labTest('split brain', async (t) => {
  const stale = await connect(t);
  await stale.rPush('orders', 'tea');
  assert.equal(await stale.wait(2, 0), 2);

  await lab('isolate master'); // from the other nodes, but not from clients
  await lab('wait-failover');
  assert.equal(await stale.rPush('orders', 'milk'), 2); // both masters acknowledge a second order
  assert.equal(await (await connect(t)).rPush('orders', 'rice'), 2);

  await lab('settle'); // the old master becomes a replica, and loses its order
  assert.deepEqual(await (await connect(t)).lRange('orders', 0, -1), ['tea', 'rice']);
});

labTest('lost reply', async (t) => {
  const db = await connect(t);

  await lab('lose-reply master incrby');
  await assert.rejects(db.incrBy('balance', 10), /closed|ECONNRESET/);

  assert.equal(await (await connect(t)).incrBy('balance', 10), 20); // a retry pays twice
});

labTest('cut-off client', async (t) => {
  const east = await connect(t, (await lab('client east')).env);
  const west = await connect(t);
  assert.equal(await east.set('lock', 'east', { NX: true, EX: 2 }), 'OK');

  await lab('cut client-east *');
  const holder = east.get('lock');
  assert.equal(await Promise.race([holder, setTimeout(timeout, 'no reply')]), 'no reply');
  await lab('wait 3s'); // on the lab's clock
  assert.equal(await west.set('lock', 'west', { NX: true }), 'OK');

  await lab('heal');
  assert.equal(await holder, 'west'); // east lost the lock without releasing it
});
