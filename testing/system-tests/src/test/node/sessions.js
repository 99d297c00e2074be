// node sessions.js PORT: keeps sessions of express-session in the server through connect-redis, and prints what it finds.
const { createClient } = require('redis');

const session = (user, ms) => ({ user, cookie: { expires: new Date(Date.now() + ms) } });

async function main() {
  const { RedisStore } = await import('connect-redis');
  const client = await createClient({ url: `redis://127.0.0.1:${process.argv[2]}` }).connect();
  const store = new RedisStore({ client });
  await store.set('a', session('first', 3_600_000));
  await store.set('b', session('second', 3_600_000));
  console.log('stored', (await store.all()).map((found) => found.user).sort().join(' '));
  await store.touch('b', session('second', 1000));
  while (await store.get('b')) {
    await new Promise((resume) => setTimeout(resume, 50));
  }
  console.log('left', (await store.ids()).join(' '), (await store.get('a')).user);
  await store.destroy('a');
  console.log('destroyed', await store.length());
  await client.close();
}

main();
