package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.SecondLook;
import dev.reknit.runtime.state.CopyRules;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The checkpoints of one state that are still to have their {@link SecondLook}. For whoever has the object's lock, but for what says otherwise. */
final class SecondLooks {
    private final UnsavedState state;
    private final BiConsumer<Object, @Nullable Object> foundKey;
    private final Predicate<Object> isChanged;

    /** That of the last commit; it is done before the next one. */
    private @Nullable SecondLook ofLog;

    private volatile @Nullable SecondLook ofFile;

    SecondLooks(UnsavedState state) {
        this.state = state;
        this.foundKey = state::found;
        this.isChanged = each -> state.changed().has(each);
    }

    /** A checkpoint was written to the log. */
    void addOfLog(SecondLook look) {
        ofLog = look;
    }

    /** One was taken for a file; with null, it was not written after all. */
    void ofFile(@Nullable SecondLook look) {
        ofFile = look;
    }

    boolean isAny() {
        return ofLog != null || isAnyOfFile();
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
        SecondLook at = ofLog;
        if (at != null) {
            ofLog = null;
            if (state.allowsFallbacks()) {
                at.lookAtKeys(foundKey);
                at.goOn(Long.MAX_VALUE, isChanged, found);
            } else {
                lookAtUntracked(at, found);
            }
        }
    }

    /** For a tracked object, a second look is also a fallback: it finds a change that a barrier has missed. */
    private void lookAtUntracked(SecondLook at, Consumer<Object> found) {
        at.lookAtKeys((collection, key) -> {});
        at.goOn(Long.MAX_VALUE, isChanged, each -> {
            if (CopyRules.isCopied(each)) {
                found.accept(each);
            }
        });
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
