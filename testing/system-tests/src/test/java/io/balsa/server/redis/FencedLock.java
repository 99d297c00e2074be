package io.balsa.server.redis;

import java.time.Duration;
import java.util.UUID;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.util.CompareCondition;

/** A lock that ends by itself when its holder is gone, and gives each holder a higher number than the one before. */
final class FencedLock {
    private final Jedis jedis;
    private final String name;
    private final String holder = UUID.randomUUID().toString();

    FencedLock(Jedis jedis, String name) {
        this.jedis = jedis;
        this.name = name;
    }

    /** Takes the lock for that time. Returns the fencing token, or 0 when somebody else has the lock. */
    long take(Duration time) {
        AbstractTransaction transaction = jedis.multi();
        Response<String> taken =
                transaction.set(name, holder, SetParams.setParams().nx().px(time.toMillis()));
        Response<Long> token = transaction.incr(name + ":token");
        transaction.exec();
        return taken.get() == null ? 0 : token.get();
    }

    /** Keeps the lock for that time from now on. Returns false when it is lost. */
    boolean keep(Duration time) {
        CompareCondition mine = CompareCondition.valueEq(holder);
        return jedis.set(name, holder, SetParams.setParams().condition(mine).px(time.toMillis())) != null;
    }

    /** Gives the lock back. Returns false when it was lost before. */
    boolean release() {
        return jedis.delex(name, CompareCondition.valueEq(holder)) == 1;
    }
}
