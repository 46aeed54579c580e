package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.codecs.ElementsCodec;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Attributes the changes of one <i>slot</i> of a copied object: its whole contents, one field, or one key. The slot is
 * compared whenever a {@linkplain CallUses window} opens or closes. A change within a window is the call's <i>own</i>,
 * and any other is <i>foreign</i>. Times are those of the clock of {@link CallUses}.
 */
final class WatchedSlot {
    private static final Set<String> ADDING =
            Set.of("add", "addFirst", "addLast", "offer", "offerFirst", "offerLast", "push", "put");
    private static final Set<String> REMOVING =
            Set.of("poll", "pollFirst", "pollLast", "pop", "remove", "take", "takeFirst", "takeLast");

    /** The contents at the last comparison. */
    SavedContents<?, ?> last;

    /** The contents after the last foreign change. */
    SavedContents<?, ?> base;

    long ownAt;
    long foreignAt;

    /** The time of the last own change that a foreign one has followed. */
    long overwrittenAt;

    /** Whether the object was read from another that {@linkplain OwnedState owns its state}. */
    boolean hasOwner;

    int openWindows;
    int assignments;

    /** The number that the method in the newest window has received; otherwise null. */
    @Nullable
    Long operand;

    /** The size and head of a collection, which are compared in place of {@link #last}; null while that is current. */
    private @Nullable List<Integer> outline;

    WatchedSlot(SavedContents<?, ?> contents) {
        last = contents;
        base = contents;
    }

    /** Continues from a new copy. */
    void reset(SavedContents<?, ?> contents) {
        last = contents;
        outline = null;
    }

    /** From now on, compares only the size and the head of this collection or map. */
    void compareOutline() {
        outline = outline == null ? currentOutline() : outline;
    }

    private List<Integer> currentOutline() {
        Object object = last.object();
        return List.of(
                SavedContents.sizeOf(object),
                System.identityHashCode(object instanceof Queue<?> queue ? queue.peek() : null));
    }

    /** Returns the contents that the last comparison has found. */
    SavedContents<?, ?> expected() {
        return outline == null ? last : last.copyAgain();
    }

    /** Compares the slot, and attributes a change. {@code method} is the JDK's method that has just run, or empty. */
    void observe(long now, String method) {
        boolean isOwn = openWindows > 0;
        boolean isForeign;
        if (outline != null) {
            List<Integer> before = outline;
            outline = currentOutline();
            isForeign = !isOwn && !outline.equals(before);
        } else if (last.matches()) {
            return;
        } else {
            SavedContents<?, ?> before = last;
            last = before.copyAgain();
            // A field that another thread's call on the owner has set must not be taken for a filled cache.
            isForeign = isOwn
                    ? exceeds(method, before.contents(), last.contents())
                    : (hasOwner && ownAt == 0) || !before.isOnlyInitializedIn(last);
        }
        ownAt = isOwn ? now : ownAt;
        if (isForeign) {
            foreignAt = now;
            overwrittenAt = ownAt;
            base = expected();
        }
    }

    /** Returns whether a method alone cannot have made a change, so that another thread has written in its window. */
    private boolean exceeds(String method, Object before, Object after) {
        if (before instanceof Number old && after instanceof Number now) {
            long growth = now.longValue() - old.longValue();
            if (operand != null && !method.isEmpty()) {
                boolean adds = method.startsWith("add") || method.equals("getAndAdd");
                return adds ? (int) growth != operand.intValue() : now.longValue() != operand;
            }
            return ((int) growth != 1 && method.contains("ncrement"))
                    || ((int) growth != -1 && method.contains("ecrement"));
        }
        boolean adds = ADDING.contains(method);
        if (!ConcurrentRestore.isFifo(last.object()) || !(adds || REMOVING.contains(method))) {
            return false;
        }
        Object[] fewer = (Object[]) (adds ? before : after);
        Object[] more = (Object[]) (adds ? after : before);
        return more.length > fewer.length + 1 || !ElementsCodec.isSubsequence(fewer, more);
    }
}
