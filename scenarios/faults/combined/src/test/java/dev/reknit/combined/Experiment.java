package dev.reknit.combined;

import dev.reknit.combined.Combination.Results;
import dev.reknit.combined.Script.Ending;
import dev.reknit.combined.Trial.Caller;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** Runs the trials of one combination on virtual time, crashes their store, and compares with the {@link Standard}. */
final class Experiment {
    private final Combination combination;
    private final Batch batch;
    private final Place place;
    private final Path folder;
    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final List<Call> calls = new ArrayList<>();

    /** What each caller has received. */
    final List<String> outcomes = new ArrayList<>();

    final List<String> violations = new ArrayList<>();

    private record Call(Trial trial, Script script, List<Subject> subjects, String outcome, String expected) {}

    private Experiment(Combination combination, Batch batch, Place place, Path folder) {
        this.folder = folder;
        this.combination = combination;
        this.batch = batch;
        this.place = place;
    }

    static Experiment run(Combination combination, Batch batch, Place place, Path folder) throws Exception {
        Experiment experiment = new Experiment(combination, batch, place, folder);
        experiment.inProcess(place.store(folder), () -> {
            for (Trial each : Trial.of(combination)) {
                // A caller that is locked out takes an unbounded virtual time, in which the holder's lease could end.
                if (each.caller() != Caller.LOCKED_OUT || !place.isShared()) {
                    experiment.run(each);
                }
            }
            if (combination.state().isDurable()) {
                experiment.inProcess(place.crash(folder), experiment::recover);
            }
            return null;
        });
        return experiment;
    }

    private void inProcess(Map<String, String> store, Callable<Void> work) throws Exception {
        Environment environment = new Environment(time, time, new Random(1));
        store.forEach((name, value) -> environment.configuration().set("reknit.store.default." + name, value));
        environment
                .configuration()
                .set("reknit.locks.folder", folder.resolve("locks").toString());
        try (Environment.Binding ignored = environment.bind()) {
            try {
                work.call();
            } finally {
                Reknit.shutdown(environment);
            }
        }
    }

    private void run(Trial trial) throws Exception {
        Script script = new Script(trial.endings(), trial.part(), time, place::attempting);
        script.play();
        List<Subject> subjects = construct(calls.size(), trial);
        List<Subject.Call> exposed = subjects.stream()
                .map(place::expose)
                .<Subject.Call>map(each -> each::call)
                .toList();
        String outcome = switch (trial.caller()) {
            case DIRECT -> outcome(exposed.get(0), trial);
            case POOL -> outcome(pool(exposed), trial);
            case WAITING, LOCKED_OUT -> whileHeld(subjects.get(0), exposed.get(0), trial, script);
        };
        Call call = new Call(trial, script, subjects, outcome, Standard.expected(combination, trial, outcome));
        calls.add(call);
        outcomes.add(trial + " -> " + outcome);
        String state = state(subjects);
        check(state.equals(call.expected), call, "the state", state);
        Optional<String> rows = place.takeRows();
        if (rows.isPresent()
                && combination.results() == Results.NONE
                && !combination.standIn().hasAlternates()
                && !call.expected.isEmpty()) {
            check(rows.get().equals(call.expected), call, "the table", rows.get());
        }
        check(!Standard.mustTimeOut(combination, trial) || !outcome.equals("call"), call, "a late query", "kept");
        if (trial.endings().equals(List.of(Ending.RETURN)) && trial.caller() == Caller.DIRECT) {
            check(outcome.equals("call"), call, "the outcome of a call without a fault", outcome);
        }
    }

    private Void recover() throws Exception {
        for (int i = 0; i < calls.size(); i++) {
            Call call = calls.get(i);
            call.script.replay();
            String state = state(construct(i, call.trial));
            check(Standard.survives(combination, place.isShared(), call.expected, state), call, "recovered", state);
        }
        return null;
    }

    private void check(boolean holds, Call call, String what, String found) {
        if (!holds) {
            violations.add(call.trial + " -> " + call.outcome + ", but " + what + " is [" + found + "]");
        }
    }

    private List<Subject> construct(int number, Trial trial) throws ReflectiveOperationException {
        List<Subject> subjects = new ArrayList<>();
        for (String each : trial.caller() == Caller.POOL ? List.of("a", "b") : List.of("a")) {
            Class<?> type = batch.load(combination.className());
            String key = each + number;
            subjects.add((Subject)
                    (place.isShared()
                            ? Checkpoints.get(type, key)
                            : type.getConstructor(String.class).newInstance(key)));
        }
        return subjects;
    }

    private static String state(List<Subject> subjects) {
        return String.join("", subjects.stream().map(Subject::state).toList());
    }

    private Subject.Call pool(List<Subject.Call> members) throws ReflectiveOperationException {
        return (Subject.Call) batch.load("Pool").getConstructor(List.class).newInstance(members);
    }

    private String outcome(Subject.Call target, Trial trial) {
        try {
            Object result = target.call();
            if (result instanceof Publisher<?> publisher) {
                CompletableFuture<?> value = Mono.from(publisher).toFuture();
                if (trial.endings().contains(Ending.CANCELLED)) {
                    value.cancel(true);
                }
                return String.valueOf(time.await(value));
            }
            return String.valueOf(result);
        } catch (Exception failure) {
            return (failure instanceof ExecutionException ? failure.getCause() : failure)
                    .getClass()
                    .getSimpleName();
        } finally {
            boolean unused = Thread.interrupted();
        }
    }

    /** Makes a call while another thread holds the object's lock, and lets the time pass once the call is waiting. */
    private String whileHeld(Subject subject, Subject.Call target, Trial trial, Script script) throws Exception {
        InstanceLock lock = InstanceLock.of(subject);
        CountDownLatch held = new CountDownLatch(1);
        AtomicBoolean ended = new AtomicBoolean();
        script.holding = () -> {
            held.countDown();
            while (!ended.get()) {
                // In a shared store the call waits in the database. Its timeout shows that it has begun.
                if (lock.hasQueuedThreads()
                        || (place.isShared() && time.pending().contains(Duration.ofSeconds(5)))) {
                    time.advance(Script.TOO_LONG);
                    if (trial.caller() == Caller.WAITING) {
                        return;
                    }
                }
                LockSupport.parkNanos(200_000);
            }
        };
        FutureTask<Void> holder = new FutureTask<>(
                () -> {
                    try {
                        subject.hold();
                    } finally {
                        held.countDown();
                    }
                },
                null);
        new Thread(holder).start();
        held.await();
        try {
            return outcome(target, trial);
        } finally {
            ended.set(true);
            holder.get();
        }
    }
}
