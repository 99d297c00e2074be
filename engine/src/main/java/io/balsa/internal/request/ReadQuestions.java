package io.balsa.internal.request;

/**
 * Questions of {@link Queries} that are under way, oldest first. Each stands for the reads up to a position, and is known by
 * a number that rises: a leader's round, or a follower's question to the leader. Loop thread.
 */
final class ReadQuestions {
    private static final long NO_ANSWER = -1;

    private final int capacity;
    private int mask = -1;
    private long[] positions = Rings.EMPTY;
    private long[] numbers = Rings.EMPTY;
    private long[] readIndices = Rings.EMPTY;
    private long[] askedAtNs = Rings.EMPTY;
    private long oldest;
    private long next;
    /** The first that {@link #takeRoundNs} has not found answered. */
    private long timed;

    /** @param capacity a power of two */
    ReadQuestions(int capacity) {
        this.capacity = capacity;
    }

    boolean isEmpty() {
        return oldest == next;
    }

    boolean isFull() {
        return next - oldest >= capacity;
    }

    /** A question for the reads before {@code position}. */
    void add(long position, long number, long nowNs) {
        if (next - oldest > mask && mask + 1 < capacity) {
            resize(Math.max(1, 2 * (mask + 1)));
        }
        int slot = (int) next & mask;
        positions[slot] = position;
        numbers[slot] = number;
        readIndices[slot] = NO_ANSWER;
        askedAtNs[slot] = nowNs;
        next++;
    }

    /** The read index of the question added last. */
    void answerNewest(long readIndex) {
        readIndices[(int) (next - 1) & mask] = readIndex;
    }

    /** An answer to one question answers those before it: it came later, and so reflects at least as much. */
    void answerUpTo(long number, long readIndex) {
        for (long i = oldest; i < next && numbers[(int) i & mask] <= number; i++) {
            if (readIndices[(int) i & mask] == NO_ANSWER) {
                readIndices[(int) i & mask] = readIndex;
            }
        }
    }

    /** Whether an answer to a question of that number, asked for these reads or later, is of use. */
    boolean isAsked(long number) {
        return !isEmpty() && number >= numbers[(int) oldest & mask];
    }

    /** Whether the oldest has its answer: its number is confirmed, its read index known and applied. */
    boolean isAnswered(long confirmedNumber, long appliedIndex) {
        return isAnswered(oldest, confirmedNumber, appliedIndex);
    }

    private boolean isAnswered(long question, long confirmedNumber, long appliedIndex) {
        int slot = (int) question & mask;
        return question < next
                && numbers[slot] <= confirmedNumber
                && readIndices[slot] != NO_ANSWER
                && readIndices[slot] <= appliedIndex;
    }

    /** How long the newest question has taken that got its answer since the last call; negative if none did. */
    long takeRoundNs(long confirmedNumber, long appliedIndex, long nowNs) {
        long roundNs = -1;
        for (timed = Math.max(timed, oldest); isAnswered(timed, confirmedNumber, appliedIndex); timed++) {
            roundNs = nowNs - askedAtNs[(int) timed & mask];
        }
        return roundNs;
    }

    /** Whether any waits for its answer: then the newest does. */
    boolean isAnyOpen() {
        return !isEmpty() && readIndices[(int) (next - 1) & mask] == NO_ANSWER;
    }

    /** When the oldest, which there is, was asked. */
    long oldestAskedAtNs() {
        return askedAtNs[(int) oldest & mask];
    }

    /** Position before which the reads of the oldest, which there is, are. */
    long oldestEnd() {
        return positions[(int) oldest & mask];
    }

    void removeOldest() {
        oldest++;
    }

    /** Gives up the arrays, when no question is under way. */
    void shrink() {
        if (isEmpty()) {
            resize(0);
        }
    }

    private void resize(int slots) {
        positions = Rings.resized(positions, slots, oldest, next);
        numbers = Rings.resized(numbers, slots, oldest, next);
        readIndices = Rings.resized(readIndices, slots, oldest, next);
        askedAtNs = Rings.resized(askedAtNs, slots, oldest, next);
        mask = slots - 1;
    }

    void clear() {
        oldest = next;
    }
}
