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
 * The turn of one attempt on some files, among all of this process. Those whose paths lie within each other are served in the order in which they came;
 * one that is asked for within another attempt does not wait for that. Safe for use by several threads.
 */
final class FileTurn {
    private static final Set<FileTurn> ALL = new LinkedHashSet<>();
    private static final ThreadLocal<@Nullable FileTurn> CURRENT = new ThreadLocal<>();

    private final List<Path> paths;
    private final @Nullable FileTurn outer = CURRENT.get();
    private final CompletableFuture<Boolean> granted = new CompletableFuture<>();
    private boolean holds;

    private FileTurn(List<Path> paths) {
        this.paths = paths;
    }

    /** Joins the queue. Has to be {@linkplain #end ended}, whether it was granted or not. */
    static FileTurn on(List<Path> paths) {
        FileTurn turn = new FileTurn(paths);
        synchronized (ALL) {
            ALL.add(turn);
            if (turn.take()) {
                turn.granted.complete(true);
            }
        }
        return turn;
    }

    /** Completes when it has the files. */
    CompletableFuture<Boolean> granted() {
        return granted;
    }

    /** One within another attempt passes those that wait: they may wait for that. */
    private boolean take() {
        boolean isEarlier = true;
        for (FileTurn each : ALL) {
            isEarlier &= each != this;
            if ((each.holds || (isEarlier && outer == null)) && overlaps(each) && !isWithin(each)) {
                return false;
            }
        }
        holds = true;
        return true;
    }

    private boolean overlaps(FileTurn other) {
        return paths.stream()
                .anyMatch(one -> other.paths.stream().anyMatch(each -> each.startsWith(one) || one.startsWith(each)));
    }

    private boolean isWithin(FileTurn other) {
        return outer != null && (outer == other || outer.isWithin(other));
    }

    /** Makes the attempt whose turn it is. */
    @Nullable
    Object during(Attempt attempt) throws Throwable {
        FileTurn before = CURRENT.get();
        CURRENT.set(this);
        try {
            return attempt.make();
        } finally {
            CURRENT.set(before);
        }
    }

    /** Lets the next ones in. */
    void end() {
        List<FileTurn> next = new ArrayList<>();
        synchronized (ALL) {
            ALL.remove(this);
            for (FileTurn each : ALL) {
                if (!each.holds && each.take()) {
                    next.add(each);
                }
            }
        }
        // Not on this thread: the attempts of stages would run one within the other, before this one's caller has its
        // answer.
        for (FileTurn each : next) {
            var unused = SystemTime.INSTANCE.schedule(0, () -> each.granted.complete(true));
        }
    }
}
