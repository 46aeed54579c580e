package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.ArchivedRun.Line;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunReader.Query;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Count;
import dev.reknit.workflow.internal.store.RunStore.Row;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and lists the runs in the <em>archive</em> of a folder store, a few at a time. The archive has the ended runs
 * that have left the heap. It consists of <em>cells</em>, which are sorted by key:
 *
 * <ul>
 *   <li>A <em>run cell</em> has one {@link ArchivedRun}. Its key has the name and key of that run.
 *   <li>A <em>page</em> lists the rows of runs that were archived together, so that a search by time or state reads
 *       few cells. The page with the latest change sorts first.
 *   <li>A <em>timer</em> names a page. Its key begins with the time at which the next run of that page expires.
 * </ul>
 *
 * @hidden Internal; not part of the API.
 */
public abstract class ArchiveReader {
    /** The stored name of the cells. */
    public static final String CELLS = "reknit.runs.archive";

    static final String PAGE = "p";
    static final String TIMER = "t";
    private static final String RUN = "r";
    private static final int BATCH = 100;

    /** Begins an escape in a key. It is the character before the surrogates, so escaping preserves the order. */
    private static final char ESCAPE = Character.MIN_SURROGATE - 1;

    protected ArchiveReader() {}

    /** Returns the first keys after a given one. */
    protected abstract List<String> keys(String after, int limit);

    /** Returns the values of cells in the given order; an empty string for an absent cell. */
    protected abstract Stream<String> values(List<String> keys);

    /** Returns the archived run with a key; null if there is none. */
    public @Nullable ArchivedRun find(String name, String key) {
        return runs(List.of(cellOf(name, key))).findAny().orElse(null);
    }

    /** Returns a lazy stream of all runs. */
    public Stream<ArchivedRun> all() {
        return batches(RUN, RUN).flatMap(this::runs);
    }

    /** Returns the first runs that match a query, in its order. */
    public List<Row> search(Query query, int limit) {
        RunState state = query.state();
        if (limit == 0 || query.retrying() || (state != null && !state.hasEnded())) {
            return List.of();
        }
        // Most runs are done, so the order of the run cells soon yields enough of those.
        boolean readsPages = query.newestFirst() || query.since() > 0 || (state != null && state != RunState.DONE);
        return (readsPages ? Stream.of(candidatesInPages(query, limit)) : candidatesByKey(query))
                .flatMap(this::runs)
                .map(ArchivedRun::row)
                .filter(each -> query.matches(RunViews.summary(each)))
                .limit(limit)
                .toList();
    }

    private Stream<List<String>> candidatesByKey(Query query) {
        String start = RUN + escape(query.name());
        String after = query.after() == null
                ? start
                : cellOf(query.after().name(), query.after().key());
        String part = escape(query.keyPart());
        return batches(query.name().isEmpty() ? RUN : start + '\0', after.compareTo(start) > 0 ? after : start)
                .map(keys ->
                        keys.stream().filter(each -> query.contains(each, part)).toList());
    }

    private List<String> candidatesInPages(Query query, int limit) {
        NavigableSet<Run> first = new TreeSet<>(query.order());
        pages().takeWhile(page -> {
                    // No run in this page or a later one has started or changed after this time.
                    long latest = Long.MAX_VALUE - timeIn(page.key);
                    boolean hasNewest = query.newestFirst()
                            && first.size() == limit
                            && first.last().created() > latest;
                    return latest >= query.since() && !hasNewest;
                })
                .forEach(page -> page.lines.forEach(each -> {
                    Run run = RunViews.of(each.run());
                    if (query.matches(run, each.changed()) && first.add(run) && first.size() > limit) {
                        first.pollLast();
                    }
                }));
        return first.stream().map(each -> cellOf(each.name(), each.key())).toList();
    }

    /** Returns the names and keys of the runs that have unread messages. */
    public Stream<Address> recipients() {
        return pages().flatMap(each -> each.lines.stream())
                .filter(Line::hasUnread)
                .map(each -> new Address(each.run().name(), each.run().key()));
    }

    private record Page(String key, List<Line> lines) {}

    private Stream<Page> pages() {
        return batches(PAGE, PAGE).flatMap(keys -> {
            var values = values(keys).iterator();
            return keys.stream().map(each -> new Page(each, Line.decode(values.next())));
        });
    }

    private Stream<ArchivedRun> runs(List<String> keys) {
        return values(keys).filter(each -> !each.isEmpty()).map(ArchivedRun::decode);
    }

    /** Returns the keys with a prefix that follow a given key, in batches. */
    private Stream<List<String>> batches(String prefix, String after) {
        return Stream.iterate(
                        keys(after, BATCH),
                        keys -> !keys.isEmpty() && keys.get(0).startsWith(prefix),
                        keys -> keys(keys.getLast(), BATCH))
                .map(keys ->
                        keys.stream().filter(each -> each.startsWith(prefix)).toList());
    }

    // ---- Keys

    static String cellOf(String name, String key) {
        return RUN + escape(name) + '\0' + escape(key);
    }

    /** The key of a run may have an unpaired surrogate, but that of a durable object must not. */
    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ESCAPE) {
                escaped.append(each);
            } else {
                escaped.append(ESCAPE).append(HexFormat.of().toHexDigits(each));
            }
        }
        return escaped.toString();
    }

    /** Returns the key of a page or timer. */
    static String keyAt(String kind, long time, Object suffix) {
        return kind + HexFormat.of().toHexDigits(Math.max(0, time)) + suffix;
    }

    static long timeIn(String key) {
        return HexFormat.fromHexDigitsToLong(key, 1, 1 + 2 * Long.BYTES);
    }

    /** Returns the label under which a shard counts an archived run. */
    static String labelOf(StoredRun run) {
        return run.state() + " " + run.version() + " " + run.name();
    }

    /** Converts the count of a shard. */
    public static Count count(String label, long runs) {
        String[] parts = label.split(" ", 3);
        return new Count(parts[2], Integer.parseInt(parts[1]), RunState.valueOf(parts[0]), runs, Long.MAX_VALUE);
    }
}
