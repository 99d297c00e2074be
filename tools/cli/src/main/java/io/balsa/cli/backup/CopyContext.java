package io.balsa.cli.backup;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What the copies of all logs share.
 *
 * @param cursor the name of the backup's cursor in each log
 * @param background for calls that block, such as the transfer of a snapshot
 * @param warnings any thread
 */
record CopyContext(
        FollowSettings settings,
        String cursor,
        ExecutorService background,
        Consumer<String> warnings,
        Predicate<IOException> isDiskFull) {}
