package dev.reknit.runtime.backup;

import dev.reknit.runtime.Attempt;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt's exclusive use of some files, within this process. Attempts with overlapping paths are served in order
 * of arrival. A nested attempt does not wait for the attempts that enclose it. Thread-safe.
 */
final class FileClaim {
    /** The waiting and granted turns, in order of arrival. Its monitor also guards {@link #holds}. */
    private static final Set<FileClaim> ALL = new LinkedHashSet<>();

    private static final ThreadLocal<@Nullable FileClaim> CURRENT = new ThreadLocal<>();

    private final List<Path> paths;
    private final @Nullable FileClaim outer = CURRENT.get();
    private final CompletableFuture<Boolean> granted = new CompletableFuture<>();
    private boolean holds;

    private FileClaim(List<Path> paths) {
        this.paths = paths;
    }

    /** Joins the queue. The caller must {@linkplain #end end} the turn, whether or not it was granted. */
    static FileClaim on(List<Path> paths) {
        FileClaim turn = new FileClaim(paths);
        synchronized (ALL) {
            ALL.add(turn);
            if (turn.take()) {
                turn.granted.complete(true);
            }
        }
        return turn;
    }

    /** Returns a future that completes when the turn is granted. */
    CompletableFuture<Boolean> granted() {
        return granted;
    }

    /**
     * Takes the turn if it is free. A nested attempt overtakes the waiting ones, since they may be waiting for its
     * enclosing attempt.
     */
    private boolean take() {
        boolean isEarlier = true;
        for (FileClaim each : ALL) {
            isEarlier &= each != this;
            if ((each.holds || (isEarlier && outer == null)) && overlaps(each) && !isWithin(each)) {
                return false;
            }
        }
        holds = true;
        return true;
    }

    private boolean overlaps(FileClaim other) {
        return paths.stream()
                .anyMatch(one -> other.paths.stream().anyMatch(each -> each.startsWith(one) || one.startsWith(each)));
    }

    private boolean isWithin(FileClaim other) {
        return outer != null && (outer == other || outer.isWithin(other));
    }

    /** Runs the attempt that holds this turn. */
    @Nullable
    Object during(Attempt attempt) throws Throwable {
        FileClaim before = CURRENT.get();
        CURRENT.set(this);
        try {
            return attempt.make();
        } finally {
            CURRENT.set(before);
        }
    }

    /** Releases the files, and grants the turns that were waiting for them. */
    void end() {
        List<FileClaim> next = new ArrayList<>();
        synchronized (ALL) {
            ALL.remove(this);
            for (FileClaim each : ALL) {
                if (!each.holds && each.take()) {
                    next.add(each);
                }
            }
        }
        // Use another thread. Otherwise asynchronous attempts would nest on this stack, before this attempt's caller
        // has its result.
        for (FileClaim each : next) {
            var _ = SystemTime.INSTANCE.schedule(0, () -> each.granted.complete(true));
        }
    }
}
