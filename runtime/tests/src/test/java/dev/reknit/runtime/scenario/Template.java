package dev.reknit.runtime.scenario;

import static dev.reknit.runtime.Admission.LEFT;
import static dev.reknit.runtime.Admission.NOT_ENTERED;
import static dev.reknit.runtime.Admission.QUIET;

import dev.reknit.runtime.Gate;
import dev.reknit.runtime.PolicyChain;
import dev.reknit.runtime.Run;
import java.lang.invoke.MethodHandles;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** A hand-written equivalent of a woven class. {@link Play} creates annotated copies of it. */
public class Template implements Guarded {
    static final String CALL_DESCRIPTOR = "(Ldev/reknit/runtime/scenario/Script;)Ljava/lang/Object;";
    private static final Gate CALL = Gate.create(MethodHandles.lookup(), "call", CALL_DESCRIPTOR, 2);
    private static final Gate BEGUN = Gate.create(MethodHandles.lookup(), "begun", CALL_DESCRIPTOR, 0);
    private static final Gate STAGE = Gate.create(
            MethodHandles.lookup(),
            "stage",
            "(Ldev/reknit/runtime/scenario/Script;)Ljava/util/concurrent/CompletionStage;",
            2);

    private static final Gate FUTURE = Gate.create(
            MethodHandles.lookup(), "future", "(Ldev/reknit/runtime/scenario/Script;)Ljava/util/concurrent/Future;", 0);

    @Override
    public @Nullable Object call(Script script) throws Throwable {
        PolicyChain chain = null;
        long ticket0 = NOT_ENTERED;
        long ticket1 = NOT_ENTERED;
        Run run = null;
        do {
            Object result;
            try {
                if (run == null) {
                    chain = CALL.chain(this);
                    ticket0 = chain.slot0.enter(this, script);
                    ticket1 = chain.slot1.enter(this, script);
                }
                result = reknit$call(script);
            } catch (Throwable failure) {
                long[] tickets = {ticket0, ticket1};
                run = CALL.failed(run, chain, tickets, failure, this, new Object[] {script});
                continue;
            }
            if (run == null && chain != null && (ticket1 == QUIET || chain.slot1.leave(ticket1, this, script))) {
                ticket1 = LEFT;
                if (ticket0 == QUIET || chain.slot0.leave(ticket0, this, script)) {
                    return result;
                }
            }
            long[] tickets = {ticket0, ticket1};
            run = CALL.returned(run, chain, tickets, result, this, new Object[] {script});
        } while (!run.isOver());
        return run.value();
    }

    private @Nullable Object reknit$call(Script script) throws Throwable {
        return script.attempt();
    }

    @Override
    public @Nullable Object begun(Script script) throws Throwable {
        PolicyChain chain = null;
        long ticket = NOT_ENTERED;
        Run run = null;
        do {
            Object result;
            try {
                if (run == null) {
                    chain = BEGUN.begin(this);
                    ticket = chain == null ? QUIET : chain.slot0.enter(this, script);
                }
                result = reknit$begun(script);
            } catch (Throwable failure) {
                run = BEGUN.failed(run, chain, Gate.tickets(chain, ticket), failure, this, new Object[] {script});
                continue;
            }
            if (run == null && (chain == null || ticket == QUIET || chain.slot0.leave(ticket, this, script))) {
                return result;
            }
            run = BEGUN.returned(run, chain, Gate.tickets(chain, ticket), result, this, new Object[] {script});
        } while (!run.isOver());
        return run.value();
    }

    private @Nullable Object reknit$begun(Script script) throws Throwable {
        return script.attempt();
    }

    @Override
    @SuppressWarnings("unchecked")
    public CompletionStage<@Nullable Object> stage(Script script) throws Throwable {
        PolicyChain chain = null;
        long ticket0 = NOT_ENTERED;
        long ticket1 = NOT_ENTERED;
        CompletionStage<@Nullable Object> stage;
        try {
            chain = STAGE.chain(this);
            ticket0 = chain.slot0.enter(this, script);
            ticket1 = chain.slot1.enter(this, script);
            stage = reknit$stage(script);
        } catch (Throwable failure) {
            long[] tickets = {ticket0, ticket1};
            return (CompletionStage<@Nullable Object>)
                    STAGE.stageFailed(chain, tickets, failure, this, new Object[] {script});
        }
        if (Gate.succeededAlready(stage) && (ticket1 == QUIET || chain.slot1.leave(ticket1, this, script))) {
            ticket1 = LEFT;
            if (ticket0 == QUIET || chain.slot0.leave(ticket0, this, script)) {
                return stage;
            }
        }
        long[] tickets = {ticket0, ticket1};
        return (CompletionStage<@Nullable Object>) STAGE.staged(chain, tickets, stage, this, new Object[] {script});
    }

    private CompletionStage<@Nullable Object> reknit$stage(Script script) throws Throwable {
        return script.stage();
    }

    @Override
    @SuppressWarnings("unchecked")
    public Future<@Nullable Object> future(Script script) throws Throwable {
        PolicyChain chain = null;
        long ticket = NOT_ENTERED;
        Future<@Nullable Object> future;
        try {
            chain = FUTURE.begin(this);
            ticket = chain == null ? QUIET : chain.slot0.enter(this, script);
            future = reknit$future(script);
        } catch (Throwable failure) {
            return (Future<@Nullable Object>)
                    FUTURE.stageFailed(chain, Gate.tickets(chain, ticket), failure, this, new Object[] {script});
        }
        if (Gate.succeededAlready(future)
                && (chain == null || ticket == QUIET || chain.slot0.leave(ticket, this, script))) {
            return future;
        }
        return (Future<@Nullable Object>)
                FUTURE.staged(chain, Gate.tickets(chain, ticket), future, this, new Object[] {script});
    }

    @SuppressWarnings("unchecked")
    private Future<@Nullable Object> reknit$future(Script script) throws Throwable {
        return (Future<@Nullable Object>) script.attempt();
    }

    // The members that annotations refer to.

    private boolean isStale(Object result) {
        return result.equals("stale");
    }

    private static boolean isStaleStatic(Object result) {
        return result.equals("stale");
    }

    private boolean throwsItself(Object result) {
        throw new IllegalStateException("predicate on " + result);
    }

    private Object last(Script script) throws Throwable {
        return script.answer("last");
    }

    private Object typed(Script script, RuntimeException failure) throws Throwable {
        return script.answer("runtime", failure);
    }

    private Object typed(Script script, Throwable failure) throws Throwable {
        return script.answer("throwable", failure);
    }

    private Object typed(Script script, IllegalArgumentException failure) throws Throwable {
        return script.answer("argument", failure);
    }

    private Object typed(Script script) throws Throwable {
        return script.answer("none");
    }

    private Object narrow(Script script, IllegalArgumentException failure) throws Throwable {
        return script.answer("argument", failure);
    }

    private static Object shared(Script script) throws Throwable {
        return script.answer("static");
    }

    private Object failing(Script script) throws Throwable {
        return script.fallbackFails();
    }

    /** Not a fallback, because its parameters differ. */
    private Object odd(String other) {
        return other;
    }
}
