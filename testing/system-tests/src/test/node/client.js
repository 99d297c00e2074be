// node client.js redis|ioredis PORT: connects with the defaults of the library, uses the server, says "connected", and ends when it
// reads again after its connection broke.
const [library, port] = process.argv.slice(2);

async function connect() {
  if (library === 'ioredis') {
    const Redis = require('ioredis');
    return new Redis(Number(port));
  }
  return require('redis').createClient({ url: `redis://127.0.0.1:${port}` }).on('error', () => {}).connect();
}

async function main() {
  const client = await connect();
  let broken = false;
  client.on(library === 'ioredis' ? 'close' : 'reconnecting', () => (broken = true));
  client.on('error', () => {});
  const answers = [await client.set('k', 'v'), await client.get('k'), await client.incr('n'), await client.rename('n', 'm')];
  console.log('connected', answers.join(' '));
  while (!broken || (await client.get('k').catch(() => null)) !== 'v') {
    await new Promise(resolve => setTimeout(resolve, 10));
  }
  console.log('back');
  process.exit(0);
}

main();
