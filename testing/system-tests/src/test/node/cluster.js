// node cluster.js redis|ioredis PORT: connects with the cluster client of the library, and counts until its input ends. Then it says how
// far it came, or which error a call had.
const [library, port] = process.argv.slice(2);

async function connect() {
  if (library === 'ioredis') {
    const { Cluster } = require('ioredis');
    return new Cluster([{ host: '127.0.0.1', port: Number(port) }]).on('error', () => {});
  }
  const { createCluster } = require('redis');
  return createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${port}` }] }).on('error', () => {}).connect();
}

async function main() {
  const client = await connect();
  let ended = false;
  process.stdin.on('end', () => (ended = true)).resume();
  for (let expected = 1; !ended; expected++) {
    const number = await client.incr(library);
    if (number !== expected) {
      throw new Error(`${number} where ${expected} comes next`);
    }
    if (expected === 100) {
      console.log('counting');
    }
    await new Promise(resolve => setTimeout(resolve, 1));
  }
  console.log('no error');
  process.exit(0);
}

main().catch(error => {
  console.log(`error: ${error.message}`);
  process.exit(1);
});
