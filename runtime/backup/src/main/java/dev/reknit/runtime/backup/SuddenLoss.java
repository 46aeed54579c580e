package dev.reknit.runtime.backup;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Recognizes that a source has lost data, and names the backup before the loss so that retention keeps it. */
final class SuddenLoss {
    static final String NAME = "before-loss";

    private SuddenLoss() {}

    /** Compares a backup that is about to be saved with its predecessors. */
    static void check(Catalog catalog, Manifest next, Consumer<String> problems) throws IOException {
        List<Manifest> earlier = predecessors(catalog, next);
        Set<Manifest> compared = new LinkedHashSet<>();
        newest(earlier, each -> true).ifPresent(compared::add);
        newest(earlier, each -> each.backup().missed().isEmpty()).ifPresent(compared::add);
        if (next.origin().coversFolder()) {
            newest(earlier, each -> each.origin().coversFolder()).ifPresent(compared::add);
        }
        for (Manifest each : compared) {
            String loss = between(each, next);
            if (loss != null) {
                if (each.backup().name().isEmpty()) {
                    catalog.save(each.named(NAME));
                }
                problems.accept("Sudden loss in " + next.backup().source() + ": " + loss + ". Backup " + each.number()
                        + " is kept until you delete it with reknit forget.");
            }
        }
    }

    /**
     * Returns the earlier backups with the same path, whatever their source id. The empty mount point of a store counts
     * as a different source, but is still a loss.
     */
    private static List<Manifest> predecessors(Catalog catalog, Manifest next) {
        String path = Origin.path(next.backup().source());
        return catalog.regular()
                .filter(each -> each.backup().source().equals(next.backup().source())
                        || (!next.backup().isStore()
                                && each.backup().isStore()
                                && each.origin().host().equals(next.origin().host())
                                && Origin.path(each.backup().source()).equals(path)))
                .toList();
    }

    private static Optional<Manifest> newest(List<Manifest> all, Predicate<Manifest> wanted) {
        return all.stream().filter(wanted).reduce((one, later) -> later);
    }

    /** Describes what a source has lost between two backups; null if there is no sudden loss. */
    private static @Nullable String between(Manifest before, Manifest after) {
        boolean sawFolder = after.origin().coversFolder();
        for (Origin.StoreMark was : before.origin().stores()) {
            String store = was.path().isEmpty() ? "the store" : "the store in " + was.path();
            Origin.StoreMark now = after.origin().storeAt(was.path());
            if (now == null ? sawFolder : !was.path().isEmpty() && now.id() != was.id()) {
                return store + " is gone";
            }
            if (now != null
                    && now.position() < was.position()
                    && !after.origin().supersedes(before.origin(), was.path())
                    && (was.id() == 0 || was.id() == now.id())) {
                return store + " went back from position " + was.position() + " to " + now.position();
            }
        }
        long had = before.origin().otherBytes();
        long has = before.origin().id().isEmpty()
                ? after.backup().bytes()
                : after.origin().otherBytes();
        return sawFolder && 2 * has < had ? "its files shrank from " + had + " to " + has + " bytes" : null;
    }
}
