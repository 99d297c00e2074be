// node lock.js PORT...: a client of node-redis for each port takes the lock that FencedLock takes, and gives it back, until the input ends.
// What the lock protects is asked in lines: "read CLIENT TOKEN" and "write CLIENT TOKEN VALUE". The answer is "CLIENT VALUE", or
// "CLIENT -1" when the token is too old.
const { createClient } = require('redis');
const { createInterface } = require('readline');

const waiting = new Map();

createInterface({ input: process.stdin })
  .on('line', line => {
    const [client, value] = line.split(' ').map(Number);
    waiting.get(client)(value);
  })
  .on('close', () => process.exit(0));

function ask(client, what, ...values) {
  return new Promise(resolve => {
    waiting.set(client, resolve);
    console.log(what, client, ...values);
  });
}

async function hold(redis, client) {
  const holder = `node-redis ${client}`;
  const expiration = { type: 'PX', value: 500 };
  const [taken, token] = await redis.multi().set('lock', holder, { condition: 'NX', expiration }).incr('lock:token').exec();
  if (taken === 'OK') {
    const value = await ask(client, 'read', token);
    if (value >= 0) {
      await ask(client, 'write', token, value + 1);
    }
    await redis.sendCommand(['DELEX', 'lock', 'IFEQ', holder]);
  }
}

async function work(port, client) {
  const redis = createClient({ url: `redis://127.0.0.1:${port}` }).on('error', () => {});
  await redis.connect();
  for (;;) {
    // After an error the node is gone, or there is no leader: what this client held ends by itself.
    await hold(redis, client).catch(() => {});
    await new Promise(resolve => setTimeout(resolve, 20));
  }
}

process.argv.slice(2).forEach(work);
