package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.SecondLook;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The checkpoints of one state that are still to have their {@link SecondLook}. For whoever has the object's lock, but for what says otherwise. */
final class SecondLooks {
    private final UnsavedState state;
    private final Deque<SecondLook> ofLog = new ArrayDeque<>();
    private volatile @Nullable SecondLook ofFile;

    SecondLooks(UnsavedState state) {
        this.state = state;
    }

    /** A checkpoint was written to the log. */
    void addOfLog(SecondLook look) {
        ofLog.add(look);
    }

    /** One was taken for a file; with null, it was not written after all. */
    void ofFile(@Nullable SecondLook look) {
        ofFile = look;
    }

    boolean isAny() {
        return !ofLog.isEmpty() || isAnyOfFile();
    }

    /** May be asked by any thread. */
    boolean isAnyOfFile() {
        return ofFile != null;
    }

    /**
     * Looks at all that is in the log, and at so many bytes of the file, where a call may come that has to meet what is found.
     *
     * @return whether there is no more
     */
    boolean goOn(long bytes) {
        lookAtLog(state::foundOutside);
        lookAtFile(bytes, state::foundOutside);
        return !isAnyOfFile();
    }

    /** What was changed since those in the log were written is in no checkpoint. */
    void lookAtLog(Consumer<Object> found) {
        while (!ofLog.isEmpty()) {
            SecondLook at = ofLog.remove();
            at.lookAtKeys(state::found);
            at.goOn(Long.MAX_VALUE, each -> state.changed().has(each), found);
        }
    }

    /** What was changed since the file was taken may be in the log, too. */
    void lookAtFile(long bytes, Consumer<Object> found) {
        SecondLook at = ofFile;
        if (at != null) {
            at.lookAtKeys((collection, key) -> {
                if (!state.logged().has(collection, key)) {
                    state.found(collection, key);
                }
            });
            at.goOn(bytes, state::isKnown, found);
            ofFile = at.isDone() ? null : at;
        }
    }
}
