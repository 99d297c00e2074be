package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.PasswordHash.Salt;
import io.balsa.redis.store.Users;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and verifies passwords. The slow work runs on a few platform threads: on a connection's virtual thread it would occupy a carrier
 * that other connections need. A password that was correct once is recognized at once from then on, so that a connection pool pays for
 * one hash. Any thread.
 */
final class Passwords {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int iterations;
    private final ThreadPoolExecutor threads;

    /** By stored hash, a fast fingerprint of the password that matched it. Only in memory. */
    private final Map<String, String> verified = new ConcurrentHashMap<>();

    Passwords(int iterations) {
        this.iterations = iterations;
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
        threads = new ThreadPoolExecutor(
                count,
                count,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("redis-passwords-", 1).factory());
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * The salted hash of a new password. A user's passwords share their salt, so that a login costs one hash and adding a password twice
     * stores it once.
     *
     * @param stored the user's present hashes
     * @throws CancellationException if the connection was closed meanwhile
     */
    String hash(String digest, Collection<String> stored, BooleanSupplier isAbandoned) {
        Salt salt = salts(stored).stream()
                .filter(present -> present.iterations() == iterations)
                .findFirst()
                .orElseGet(() -> Salt.random(iterations));
        return compute(() -> salt.hash(digest), isAbandoned);
    }

    /** All stored hashes of this password. @throws CancellationException if the connection was closed meanwhile */
    List<String> findAll(String digest, Collection<String> stored, BooleanSupplier isAbandoned) {
        List<Salt> salts = salts(stored);
        Set<String> hashes =
                compute(() -> salts.stream().map(salt -> salt.hash(digest)).collect(Collectors.toSet()), isAbandoned);
        return stored.stream()
                .filter(hash -> hash.equals(digest) || hashes.contains(hash))
                .toList();
    }

    /**
     * A stored hash of this password, or null. A failure costs a slow hash even if none is stored, so that its duration does not reveal
     * which users exist.
     *
     * @throws CancellationException if the connection was closed meanwhile
     */
    @Nullable
    String verify(String digest, List<String> stored, BooleanSupplier isAbandoned) {
        String known = recognize(digest, stored);
        if (known != null) {
            return known;
        }
        String match = compute(() -> verifySlowly(digest, stored), isAbandoned);
        return match.isEmpty() ? null : match;
    }

    /** Forgets the passwords that no user has any more. */
    void retain(Users users) {
        if (!verified.isEmpty()) {
            verified.keySet()
                    .retainAll(users.all().stream()
                            .flatMap(user -> user.passwords().stream())
                            .collect(Collectors.toSet()));
        }
    }

    /** @return empty if none matches */
    private String verifySlowly(String digest, List<String> stored) {
        // Another connection may have sent the same password while this one waited.
        String known = recognize(digest, stored);
        if (known != null) {
            return known;
        }
        List<Salt> salts = salts(stored);
        for (Salt salt : salts.isEmpty() ? List.of(Salt.random(iterations)) : salts) {
            String hash = salt.hash(digest);
            if (stored.stream().anyMatch(candidate -> areEqual(hash, candidate))) {
                verified.put(hash, fingerprint(hash, digest));
                return hash;
            }
        }
        return "";
    }

    private @Nullable String recognize(String digest, List<String> stored) {
        for (String hash : stored) {
            if (areEqual(digest, hash) || areEqual(fingerprint(hash, digest), verified.getOrDefault(hash, ""))) {
                return hash;
            }
        }
        return null;
    }

    private <T> T compute(Supplier<T> work, BooleanSupplier isAbandoned) {
        FutureTask<T> task = new FutureTask<>(work::get);
        threads.execute(task);
        try {
            while (!isAbandoned.getAsBoolean()) {
                try {
                    return task.get(POLL_NS, TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    continue;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a password could not be hashed", e.getCause());
        }
        // Closed connections must not leave work behind, or the queue would have no bound.
        threads.remove(task);
        throw new CancellationException();
    }

    private static List<Salt> salts(Collection<String> stored) {
        return stored.stream()
                .map(PasswordHash::saltOf)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private static String fingerprint(String hash, String digest) {
        return PasswordHash.digest((hash + digest).getBytes(ISO_8859_1));
    }

    /** In constant time. */
    private static boolean areEqual(String a, String b) {
        return MessageDigest.isEqual(a.getBytes(ISO_8859_1), b.getBytes(ISO_8859_1));
    }
}
