package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.programs.Shipping.Call;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One random program that moves, copies and changes parcels. Each run uses one of the {@link ShippingReleases}, and
 * must recover the state of an unwoven model that never restarts.
 */
final class ShippingTrial {
    /** The filling from which each run ends with batches. */
    static final int BATCH = 1000;

    private static final int RELEASES = ShippingReleases.COUNT;
    private static final int COMMUTING = Call.RETURN.ordinal() + 1;
    private static final List<Classes> WOVEN = ShippingReleases.load();

    private final Random random;
    private final Size size;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final Shipping twin = (Shipping) Version.OF_THIS_BUILD.plain().make("shipping.Carrier");

    /** The depot of each parcel that takes part. */
    private final Map<Integer, String> places = new TreeMap<>();

    /** For each parcel, the labels of all releases. */
    private final Map<Integer, int[]> labels = new HashMap<>();

    /** The depots that this run has closed. */
    private final Set<String> closed = new HashSet<>();

    private int lastId;
    private int release;

    /**
     * The dimensions of a program.
     *
     * @param filling how many parcels each depot has besides, which only move when it is closed
     * @param steps how many calls each thread makes at a time
     */
    record Size(int depots, int filling, int threads, int steps, int runs, VerificationMode.Level verification) {}

    private record Drawn(Call call, String depot, String other, int parcel, int value, boolean fails) {
        void makeOn(Shipping program) {
            program.call(call, depot, other, parcel, value, fails);
        }
    }

    ShippingTrial(long seed, Size size) {
        this.random = new Random(seed);
        this.size = size;
    }

    /** Throws an {@link AssertionError} if a guarantee is violated. */
    void run() throws Throwable {
        for (int run = 0; run <= size.runs; run++) {
            release = random.nextInt(RELEASES);
            closed.clear();
            Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            RecordedEvents events = new RecordedEvents();
            environment.add(events);
            environment
                    .configuration()
                    .set(
                            "reknit.store.default.acceptLoss",
                            IntStream.rangeClosed(1, RELEASES)
                                    .mapToObj(each -> "com.acme.shipping.Parcel.label" + each)
                                    .collect(Collectors.joining(", ")));
            try (Environment.Binding bound = environment.bind();
                    Environment.Binding verified = VerificationMode.enable(environment, size.verification)) {
                run(environment, events, run);
            }
        }
    }

    /** Returns whether compaction has replaced the beginning of the journal. */
    boolean hasCompacted() {
        return !disk.files().containsKey("00000000000000000001.log");
    }

    private void run(Environment environment, RecordedEvents events, int run) throws Throwable {
        environment.configuration().set("reknit.store.default.maxLogBytes", "65536");
        environment.configuration().set("reknit.store.default.cacheBytes", random.nextBoolean() ? "0" : "1000000");
        Stores.of(environment).bind(Stores.DEFAULT, FolderStore.open(disk.open(), Run.SETTINGS));
        Shipping program = (Shipping) WOVEN.get(release).make("shipping.Carrier");
        program.useStore();
        boolean isKilled = true;
        try {
            for (int i = 0; run == 0 && i < size.depots; i++) {
                program.fill(depot(i), 1 + i * size.filling, size.filling);
                twin.fill(depot(i), 1 + i * size.filling, size.filling);
            }
            compare(program);
            if (run < size.runs) {
                playAlone(program);
                playTogether(program);
                playAlone(program);
                if (size.filling >= BATCH) {
                    playBatches(program);
                }
            }
            assertNoFaults(events);
            isKilled = random.nextInt(3) > 0;
        } finally {
            end(environment, isKilled);
        }
        if (!isKilled) { // A simulated crash fails the compaction that it interrupts.
            assertNoFaults(events);
        }
    }

    private void assertNoFaults(RecordedEvents events) {
        Warnings.assertNone(events, this::isExpected);
    }

    /** A release lacks the labels of the others, and a depot shares its parcels while it is being closed. */
    private boolean isExpected(Event event) {
        if (event instanceof RecoveryEvent.UnknownFields unknown) {
            return Stream.of(unknown.fields().split(", ")).allMatch(each -> each.matches(".*\\.label\\d"));
        }
        return event.eventCode() == StoreCode.STATE_SHARED
                && closed.stream().anyMatch(each -> event.toString().contains(each + "\\\""));
    }

    private void end(Environment environment, boolean isKilled) {
        if (isKilled) {
            disk.crash(random.nextInt(1000));
        }
        try {
            Stores.of(environment).close();
        } catch (RuntimeException failure) {
            if (!isKilled) {
                throw failure;
            }
        }
    }

    private void compare(Shipping program) {
        for (int i = 0; i < size.depots; i++) {
            assertThat(program.describe(depot(i))).as(depot(i)).isEqualTo(twin.describe(depot(i)));
        }
        places.forEach((parcel, depot) -> assertThat(program.label(depot, parcel))
                .as("label of parcel %d in release %d", parcel, release + 1)
                .isEqualTo(labels.get(parcel)[release]));
    }

    private void playAlone(Shipping program) {
        List<Integer> parcels = new ArrayList<>(places.keySet());
        for (int i = 0; i < size.steps; i++) {
            play(program, draw(parcels, Call.values().length));
        }
    }

    /** No call on the changed depot follows the last batch, since that call could save a change that was missed. */
    private void playBatches(Shipping program) {
        int number = random.nextInt(size.depots);
        String depot = depot(number);
        String other = depot((number + 1) % size.depots);
        int value = 1 + random.nextInt(100);
        Shipping.Batch batch = Shipping.Batch.values()[random.nextInt(Shipping.Batch.values().length)];
        if (batch == Shipping.Batch.ATOMIC_EACH && twin.describe(depot).startsWith("{}")) {
            return; // The depot has no parcel, so there is no call that could fail.
        }
        assertThatThrownBy(() -> program.declareAll(batch, depot, other, value, true))
                .hasMessage("as drawn");
        program.declareAll(batch, depot, other, value, false);
        twin.declareAll(batch, depot, other, value, false);
    }

    /**
     * The threads use the same depots, but each has its own parcels. So the model can make their calls in any order.
     */
    private void playTogether(Shipping program) throws Throwable {
        List<List<Integer>> parcels = new ArrayList<>();
        for (int i = 0; i < size.threads; i++) {
            parcels.add(new ArrayList<>());
        }
        places.keySet().forEach(each -> parcels.get(each % size.threads).add(each));
        List<FutureTask<Void>> tasks = new ArrayList<>();
        for (List<Integer> own : parcels) {
            List<Drawn> calls = new ArrayList<>();
            for (int i = 0; i < size.steps; i++) {
                calls.add(draw(own, COMMUTING));
            }
            tasks.add(new FutureTask<>(() -> calls.forEach(each -> play(program, each)), null));
        }
        List<Thread> threads = tasks.stream().map(Thread::new).toList();
        threads.forEach(Thread::start);
        for (Thread each : threads) {
            each.join();
        }
        try {
            for (FutureTask<Void> each : tasks) {
                each.get();
            }
        } catch (ExecutionException failed) {
            throw failed.getCause();
        }
    }

    private static void play(Shipping program, Drawn drawn) {
        try {
            drawn.makeOn(program);
        } catch (RuntimeException | AssertionError thrown) {
            if (drawn.fails && thrown.getClass().getSimpleName().equals("Refused")) {
                return;
            }
            throw new AssertionError(drawn + " threw " + thrown, thrown);
        }
        assertThat(drawn.fails).as("%s has returned", drawn).isFalse();
    }

    /** Draws a call on one of some parcels, and applies it to the model unless it fails. */
    private Drawn draw(List<Integer> parcels, int kinds) {
        Call call = parcels.size() < 2 ? Call.CREATE : Call.values()[random.nextInt(kinds)];
        int parcel = call == Call.CREATE ? 0 : parcels.get(random.nextInt(parcels.size()));
        String depot = call == Call.CREATE ? depot(random.nextInt(size.depots)) : places.get(parcel);
        String other = depot;
        while (other.equals(depot)) {
            other = depot(random.nextInt(size.depots));
        }
        int value = call == Call.CREATE || call == Call.DUPLICATE ? ++lastId : 1 + random.nextInt(100);
        boolean fails = call.compareTo(Call.HAND_OVER) < 0 && random.nextInt(5) == 0;
        Drawn drawn = new Drawn(call, depot, other, parcel, value, fails);
        if (!fails) {
            drawn.makeOn(twin);
            follow(drawn, parcels);
        }
        return drawn;
    }

    private void follow(Drawn drawn, List<Integer> parcels) {
        if (drawn.call == Call.CLOSE) {
            closed.add(drawn.depot);
        }
        switch (drawn.call) {
            case CREATE, DUPLICATE -> {
                parcels.add(drawn.value);
                places.put(drawn.value, drawn.depot);
                labels.put(drawn.value, new int[RELEASES]);
            }
            case DROP -> {
                parcels.remove((Integer) drawn.parcel);
                places.remove(drawn.parcel);
            }
            case LABEL -> labels.get(drawn.parcel)[release] = drawn.value;
            case OVERWRITE -> labels.get(drawn.parcel)[release] = 0;
            case MOVE, MOVE_AND_SCAN, MOVE_AND_CHANGE, HAND_OVER, CHANGE_AND_HAND_OVER, DETOUR, DETOUR_AND_CHANGE ->
                places.put(drawn.parcel, drawn.other);
            case CLOSE, SALVAGE ->
                places.replaceAll((parcel, depot) -> depot.equals(drawn.depot) ? drawn.other : depot);
            default -> {}
        }
    }

    private static String depot(int number) {
        return "depot " + number;
    }
}
