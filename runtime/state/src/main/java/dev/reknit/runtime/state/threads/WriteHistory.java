package dev.reknit.runtime.state.threads;

import static dev.reknit.runtime.state.threads.ThreadTraits.MAX_RETAINED_WRITES;

import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.threads.LockSections.Section;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writes that calls have made under one object's locks, for as long as an earlier {@linkplain LockSections section}
 * of another thread may still be rolled back. While no such section exists, nothing is recorded. Thread-safe.
 */
public final class WriteHistory {

    private final Deque<Release> releases = new ArrayDeque<>(0);
    private int writes;

    /** The number of releases that were ever recorded. */
    private long version;

    private @Nullable Section oldest;
    private @Nullable Section newest;

    /** The id of the thread that has all sections; 0 if there are none, and -1 if several threads have had one. */
    private long thread;

    /** The writes that one thread has made before it released the lock. */
    static final class Release {
        final long thread = Thread.currentThread().threadId();
        final long version;
        final List<LoggedWrite> writes;
        boolean isUndone;

        Release(long version, List<LoggedWrite> writes) {
            this.version = version;
            this.writes = writes;
        }
    }

    /** Records the writes from a position on, if another thread needs them. The caller holds the lock. */
    public @Nullable Release record(UndoLog log, int from) {
        if (!hasOtherThread() || log.endPosition() == from) {
            return null;
        }
        try {
            return append(LoggedWrite.since(log, from));
        } catch (VirtualMachineError exhausted) {
            forget();
            return null;
        }
    }

    /** The caller holds the lock. The section of another thread has joined under it, so this read sees that. */
    boolean hasOtherThread() {
        return thread != 0 && thread != Thread.currentThread().threadId();
    }

    private synchronized Release append(List<LoggedWrite> made) {
        Release release = new Release(version + 1, made);
        if (!made.isEmpty()) {
            releases.add(release);
            version++;
            writes += made.size();
            trim();
        }
        return release;
    }

    private synchronized void forget() {
        releases.clear();
        writes = 0;
        version++;
    }

    /** Records the writes of a section, and registers it. */
    void join(Section section, UndoLog log) {
        Release release = record(log, section.from);
        synchronized (this) {
            long own = Thread.currentThread().threadId();
            thread = thread == 0 || thread == own ? own : -1;
            section.release = release;
            section.version = version;
            if (newest == null) {
                oldest = section;
            } else {
                newest.newer = section;
                section.older = newest;
            }
            newest = section;
        }
    }

    synchronized void leave(Section section, boolean isUndone) {
        if (section.release != null) {
            section.release.isUndone = isUndone;
            section.release = null;
        }
        if (section.older == null) {
            oldest = section.newer;
        } else {
            section.older.newer = section.newer;
        }
        if (section.newer == null) {
            newest = section.older;
        } else {
            section.newer.older = section.older;
        }
        section.older = null;
        section.newer = null;
        thread = oldest == null ? 0 : thread;
        trim();
    }

    private void trim() {
        while (!releases.isEmpty()
                && (oldest == null || releases.getFirst().version <= oldest.version || writes > MAX_RETAINED_WRITES)) {
            writes -= releases.removeFirst().writes.size();
        }
    }

    /** Returns the writes of other threads that still stand, and were recorded after a version. */
    synchronized LaterWrites ofOtherThreads(long since) {
        LaterWrites later = new LaterWrites(version - releases.size());
        Deque<Release> newer = new ArrayDeque<>(0);
        for (Iterator<Release> each = releases.descendingIterator();
                each.hasNext() && newer.size() < version - since; ) {
            newer.addFirst(each.next());
        }
        for (Release each : newer) {
            if (!each.isUndone && each.thread != Thread.currentThread().threadId()) {
                later.add(each.writes, each.version);
            }
        }
        return later;
    }
}
