package dev.reknit.runtime.durable.commit;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.write.CallEncoding;
import dev.reknit.runtime.journal.StoredArguments;
import dev.reknit.runtime.journal.commands.JournalGate;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.state.RedoListener;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One running call of a journaled method, whose changes the {@link RedoJournal} commits when it returns. Encodes the
 * arguments if the method stores them, and waits for the fsync. Used by the calling thread.
 *
 * <p>The journal calls {@link #begin}. The woven method then writes any stored arguments between {@code arguments()}
 * and {@link #written}, runs the body, and calls {@link #succeeded} or {@link #failed}. Both clear {@code method},
 * which frees this instance for the next call, so that a call need not allocate one.
 */
final class RedoCall extends JournalGate.JournaledCall {
    private final ObjectContext object;
    private final ReferredObjects referred;
    private final RedoListener journal;
    private final UndoLog log;
    private @Nullable JournaledMethod method;
    /** Whether the call itself waits for the fsync; otherwise {@link JournalGate#awaitSafe} does so later. */
    private boolean waits;

    /** Returns the encoded arguments. Set while the call's arguments are being added. */
    private @Nullable Supplier<byte[]> encoding;

    private byte[] arguments = Commit.NONE;

    /** The position to wait for; 0 if the call has not committed. */
    private long position;

    RedoCall(ObjectContext object, ReferredObjects referred, RedoListener journal, Scope scope, UndoLog log) {
        super(scope);
        this.object = object;
        this.referred = referred;
        this.journal = journal;
        this.log = log;
    }

    boolean isReusableFor(Scope scope) {
        return scope() == scope && method == null;
    }

    void begin(JournaledMethod called, boolean waitsItself) {
        method = called;
        waits = waitsItself;
        position = 0;
    }

    JournaledMethod method() {
        return Objects.requireNonNull(method);
    }

    @Override
    public @Nullable StateWriter arguments() {
        if (!method().storesArguments()) {
            return null;
        }
        ClassTable classes = new ClassTable();
        classes.allow(object.types());
        CallEncoding values = new CallEncoding(classes);
        encoding = () -> StoredArguments.encode(method(), classes, values);
        return values.begin(method());
    }

    /** Completes the encoding of the arguments, before the body runs. */
    @Override
    public void written() {
        arguments = Objects.requireNonNull(encoding).get();
        int limit = object.log().maxRecordBytes() / 2;
        if (arguments.length > limit) {
            throw new StateCaptureException(
                    "The arguments of " + method + " on " + object + " take " + arguments.length
                            + " bytes in the journal; allowed: up to " + limit
                            + ". Remove arguments = true from @Journaled, or raise reknit.store.<name>.segmentBytes",
                    null);
        }
    }

    byte[] storedArguments() {
        return arguments;
    }

    void committed(long awaited) {
        position = awaited;
    }

    @Override
    public void failed(Throwable failure) {
        log.endRedo();
        referred.forget();
        end();
        super.failed(failure);
    }

    @Override
    public void succeeded(@Nullable Object result) {
        JournaledMethod called = method();
        log.endRedo();
        try {
            object.lock().returned(result); // An untracked result is compared later, since the caller may change it.
            scope().commit(result, journal); // Appends the record, and calls committed().
        } finally {
            end();
        }
        long awaited = position;
        if (awaited != 0 && waits) {
            object.log().awaitCall(awaited, called);
        } else if (awaited != 0) {
            awaitLater(() -> object.log().awaitCall(awaited, called));
        }
    }

    private void end() {
        method = null;
        if (encoding != null) {
            encoding = null;
            arguments = Commit.NONE;
        }
    }
}
