package dev.reknit.kotlin;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.SuspendedCall;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;

/** Binds the deadline and locks of an attempt to each thread on which its coroutine resumes. */
final class AttemptContext extends AbstractCoroutineContextElement
        implements ThreadContextElement<Environment.Binding> {
    static final CoroutineContext.Key<AttemptContext> KEY = new CoroutineContext.Key<>() {};

    /**
     * The running call, or null once the attempt has ended. It is cleared so that a coroutine scope that has copied the
     * attempt's context does not keep the attempt's deadline or locks.
     */
    private volatile @Nullable SuspendedCall call;

    AttemptContext(SuspendedCall call) {
        super(KEY);
        this.call = call;
    }

    @Nullable
    SuspendedCall call() {
        return call;
    }

    void end() {
        call = null;
    }

    @Override
    public Environment.Binding updateThreadContext(CoroutineContext context) {
        SuspendedCall running = call;
        return running == null ? () -> {} : running.enter();
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, Environment.Binding binding) {
        binding.close();
    }
}
