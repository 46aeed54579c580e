package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.sql.Sql;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes new messages to the executions of this process. Thread-safe.
 *
 * <p>A cursor on the column {@code number} would miss a message that commits after one with a higher number. The feeds
 * rely on the column {@code fresh} instead, which no other process clears while the run is RUNNING. {@link #collect}
 * reads the fresh messages of this process's runs, adds them to their feeds, and only then clears the flag, so that no
 * later query reads them again. That loses no message:
 *
 * <ul>
 *   <li>The current execution has it in its feed.
 *   <li>Any later execution begins after the message has committed, and finds it in the table.
 *   <li>A message that arrives during a wait for its topic stays fresh until that wait has ended. If the run is
 *       released instead, the message therefore wakes it.
 * </ul>
 */
final class MessageFeeds {
    /**
     * Filters by key before it looks up any run, because other processes may have a backlog. "is true" keeps PostgreSQL
     * from reading all messages of those keys instead of the fresh ones.
     */
    private static final String FRESH =
            "with f as materialized (select id, name, key, store, topic, sent, expires, number from reknit_message"
                    + " where store = ? and fresh and (key in (select unnest(?))) is true)"
                    + " select m.id, m.topic, m.sent, m.expires, r.id, r.epoch from f m,"
                    + " lateral (select id, epoch, state, owner from reknit_run r where " + PostgresInbox.ITS_RUN
                    + " limit 1) r where r.state = 'RUNNING' and r.owner = ? order by m.number";

    /**
     * Need not be durable, because a message that is fresh again is only read again. "is true" keeps the subquery a
     * hash lookup instead of a join.
     */
    private static final String CLEAR =
            "with f as materialized (select ctid from reknit_message where store = ? and fresh"
                    + " and (id in (select unnest(?)::uuid)) is true for update skip locked)"
                    + PostgresInbox.CLEAR_FRESH
                    + " and set_config('synchronous_commit', 'off', true) is not null";

    private final PostgresRunStore runs;
    private final PostgresInbox inbox;
    private final UUID store;
    private final Map<Claim, Feed> feeds = new ConcurrentHashMap<>();

    private record Claim(UUID run, long epoch) {}

    private record Fresh(UUID id, String topic, long sent, long expires, Claim claim) {}

    MessageFeeds(PostgresRunStore runs, PostgresInbox inbox, UUID store) {
        this.runs = runs;
        this.inbox = inbox;
        this.store = store;
    }

    RunStore.Feed open(StoredRun run) {
        Feed feed = new Feed(run);
        feeds.put(feed.claim, feed);
        return feed;
    }

    /** Adds the fresh messages of the runs that this process executes to their feeds. */
    void collect() {
        if (!feeds.isEmpty()) {
            collect(feeds.values().stream().map(each -> each.run.key()).toArray(String[]::new));
        }
    }

    private void collect(String[] keys) {
        Sql.RowMapper<Fresh> fresh = row -> new Fresh(
                row.getObject(1, UUID.class),
                row.getString(2),
                row.getLong(3),
                row.getLong(4),
                new Claim(row.getObject(5, UUID.class), row.getLong(6)));
        List<String> taken = new ArrayList<>();
        for (Fresh each : runs.call(
                "read messages",
                (connection, again) -> Sql.list(connection, FRESH, fresh, store, keys, runs.ownerName()))) {
            Feed feed = feeds.get(each.claim);
            if (feed != null && feed.add(each)) {
                taken.add(each.id.toString());
            }
        }
        if (!taken.isEmpty()) {
            String[] ids = taken.toArray(String[]::new);
            runs.call("read messages", (connection, again) -> Sql.update(connection, CLEAR, store, ids));
        }
    }

    private final class Feed implements RunStore.Feed {
        private final StoredRun run;
        private final Claim claim;
        private final Set<UUID> known = new HashSet<>();
        private final List<Message> added = new ArrayList<>();

        /** The messages of the awaited topic that were added during the current wait. */
        private final Set<UUID> waking = new HashSet<>();

        private @Nullable String awaited;
        private volatile boolean hasListed;

        Feed(StoredRun run) {
            this.run = run;
            claim = new Claim(run.id(), run.epoch());
        }

        /** Adds a message unless it is known, and returns whether it need not stay fresh. */
        synchronized boolean add(Fresh row) {
            if (known.add(row.id)) {
                added.add(new Message(row.id, run.name(), run.key(), row.topic, row.sent, row.expires, new byte[0]));
                if (row.topic.equals(awaited)) {
                    waking.add(row.id);
                }
            }
            return !waking.contains(row.id);
        }

        @Override
        public List<Message> poll() {
            List<Message> messages = new ArrayList<>();
            if (hasListed) {
                collect(new String[] {run.key()});
            } else {
                inbox.createTable();
                messages.addAll(inbox.list(run.name(), run.key()));
                hasListed = true;
            }
            synchronized (this) {
                messages.addAll(added);
                added.clear();
            }
            return messages;
        }

        @Override
        public @Nullable Message read(UUID id) {
            return inbox.first(run.name(), run.key(), "store = ? and id = ?", store, id);
        }

        @Override
        public synchronized void beginWait(String topic) {
            awaited = topic;
        }

        @Override
        public synchronized void endWait() {
            awaited = null;
            waking.clear();
        }

        @Override
        public void close() {
            feeds.remove(claim, this);
        }
    }
}
