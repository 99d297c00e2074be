package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RBucket;
import org.redisson.api.RCountDownLatch;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RReadWriteLock;
import org.redisson.api.RSemaphore;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;

/** What Redisson makes of scripts, as its users know it. */
@Tag("thorough")
class RedissonTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Served served;
    private RedissonClient one;
    private RedissonClient other;

    @BeforeEach
    void open() throws Exception {
        served = new Served();
        one = connect();
        other = connect();
        // A server without a clock of its own would let nothing expire.
        served.node.timeMs = System.currentTimeMillis();
    }

    @AfterEach
    void close() throws Exception {
        one.shutdown();
        other.shutdown();
        served.close();
    }

    private RedissonClient connect() {
        Config config = new Config();
        config.setLockWatchdogTimeout(1500);
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + served.port())
                .setConnectionMinimumIdleSize(2)
                .setSubscriptionConnectionMinimumIdleSize(1);
        return Redisson.create(config);
    }

    @Test
    void locks() throws Exception {
        RLock mine = one.getLock("lock");
        RLock theirs = other.getLock("lock");
        mine.lock();
        mine.lock();
        assertThat(mine.getHoldCount()).isEqualTo(2);
        assertThat(theirs.tryLock()).isFalse();
        assertThat(theirs.isLocked()).isTrue();
        assertThatThrownBy(theirs::unlock).isInstanceOf(IllegalMonitorStateException.class);
        mine.unlock();
        assertThat(theirs.tryLock()).isFalse();
        Thread waiting = Thread.ofPlatform().start(() -> {
            theirs.lock();
            theirs.unlock();
        });
        await().atMost(PATIENCE).until(() -> waiting.getState() != Thread.State.RUNNABLE);
        mine.unlock();
        assertThat(waiting.join(PATIENCE)).isTrue();
        assertThat(theirs.tryLock(10, 500, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(theirs.remainTimeToLive()).isBetween(1L, 500L);
        assertThat(mine.forceUnlock()).isTrue();
        assertThat(mine.isLocked()).isFalse();
    }

    /** There Redisson asks whether the server can wait for replicas, and goes on without only where it does not know the command. */
    @ParameterizedTest
    @ValueSource(strings = {"cluster", "replicated", "master and slaves"})
    void locksWhereItLooksForReplicas(String mode) {
        String address = "redis://127.0.0.1:" + served.port();
        Config config = new Config();
        switch (mode) {
            case "cluster" -> config.useClusterServers().addNodeAddress(address);
            case "replicated" -> config.useReplicatedServers().addNodeAddress(address);
            default -> config.useMasterSlaveServers().setMasterAddress(address).setReadMode(ReadMode.MASTER);
        }
        RedissonClient client = Redisson.create(config);
        try {
            RLock lock = client.getLock("lock");
            lock.lock();
            assertThat(one.getLock("lock").tryLock()).isFalse();
            lock.unlock();
            assertThat(one.getLock("lock").isLocked()).isFalse();
        } finally {
            client.shutdown();
        }
    }

    /** The watchdog renews a lock whose holder lives. */
    @Test
    void keepsLocks() {
        RLock lock = one.getLock("lock");
        lock.lock();
        long until = served.node.timeMs + 5_000;
        await().atMost(PATIENCE).until(() -> {
            served.node.timeMs += 50;
            return served.node.timeMs > until;
        });
        assertThat(lock.isHeldByCurrentThread()).isTrue();
        lock.unlock();
    }

    @Test
    void hasOtherLocks() throws Exception {
        RFencedLock fenced = one.getFencedLock("fenced");
        long token = fenced.lockAndGetToken();
        fenced.unlock();
        assertThat(other.getFencedLock("fenced").lockAndGetToken()).isGreaterThan(token);
        RReadWriteLock lock = one.getReadWriteLock("rw");
        lock.readLock().lock();
        assertThat(other.getReadWriteLock("rw").readLock().tryLock()).isTrue();
        assertThat(other.getReadWriteLock("rw").writeLock().tryLock()).isFalse();
        lock.readLock().unlock();
        other.getReadWriteLock("rw").readLock().unlock();
        RLock fair = one.getFairLock("fair");
        fair.lock();
        assertThat(other.getFairLock("fair").tryLock()).isFalse();
        fair.unlock();
        assertThat(other.getFairLock("fair").tryLock()).isTrue();
    }

    @Test
    void countsPermitsAndLatches() throws Exception {
        RSemaphore semaphore = one.getSemaphore("semaphore");
        assertThat(semaphore.trySetPermits(2)).isTrue();
        semaphore.acquire(2);
        assertThat(other.getSemaphore("semaphore").tryAcquire()).isFalse();
        semaphore.release();
        assertThat(other.getSemaphore("semaphore").tryAcquire(Duration.ofSeconds(10)))
                .isTrue();
        RCountDownLatch latch = one.getCountDownLatch("latch");
        assertThat(latch.trySetCount(1)).isTrue();
        Thread waiting = Thread.ofPlatform().start(() -> {
            try {
                other.getCountDownLatch("latch").await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        latch.countDown();
        assertThat(waiting.join(PATIENCE)).isTrue();
    }

    @Test
    void changesValuesByScripts() {
        RBucket<String> bucket = one.getBucket("bucket");
        assertThat(bucket.compareAndSet(null, "a")).isTrue();
        assertThat(bucket.compareAndSet("b", "c")).isFalse();
        assertThat(bucket.getAndDelete()).isEqualTo("a");
        RAtomicLong number = one.getAtomicLong("number");
        assertThat(number.compareAndSet(0, 5)).isTrue();
        assertThat(number.getAndAdd(2)).isEqualTo(5);
        RMapCache<String, String> map = one.getMapCache("map");
        map.put("k", "v", 1, TimeUnit.HOURS);
        assertThat(map.get("k")).isEqualTo("v");
        assertThat(map.remove("k")).isEqualTo("v");
        RRateLimiter limiter = one.getRateLimiter("limiter");
        assertThat(limiter.trySetRate(RateType.OVERALL, 2, Duration.ofMinutes(1)))
                .isTrue();
        assertThat(limiter.tryAcquire(2)).isTrue();
        assertThat(other.getRateLimiter("limiter").tryAcquire()).isFalse();
    }
}
