package dev.reknit.scenarios.durable;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A durable class whose state is too large to compare on every call, and is changed in ways that bypass the write
 * barriers.
 */
@Checkpointed(journal = JournalMode.EFFECTS)
@SuppressWarnings({"JavaUtilDate", "UnnecessaryMethodReference"})
class Club {
    private final List<Member> members = new ArrayList<>();
    private final byte[] bytes = new byte[100_000];
    private final String[] seats = {"free", "free"};
    private String remembered = "";
    private final Map<String, Integer> fees = Binder.untrackedMap();
    private final Map<String, Integer> rates = new HashMap<>(fees);
    private final List<String> rules = Arrays.asList("a", "b");

    private final transient Set<String> feeNames = fees.keySet();
    private final transient Set<Map.Entry<String, Integer>> feeEntries = fees.entrySet();
    private final transient Set<String> rateNames = rates.keySet();
    private final transient List<String> firstRule = rules.subList(0, 1);
    private final transient Runnable ofBytes = new Binder(bytes);
    private final transient Consumer<Object> listener = Binder.listener(bytes);
    private final transient ByteBuffer view = ByteBuffer.wrap(bytes);
    private final transient IntBuffer numbers = view.asIntBuffer();
    private final transient List<String> seatList = Arrays.asList(seats);
    private final transient Map<Class<?>, Object> index = new HashMap<>();
    private final transient BiConsumer<Object, String> byField = Mapper.BY_FIELD;
    private final transient BiConsumer<Object, String> byHandle = Mapper.BY_HANDLE;
    private final transient BiConsumer<Object, String> byPath = Mapper.BY_PATH;
    private final transient BiConsumer<Object, String> byJackson = Mapper.BY_JACKSON;
    private final transient Consumer<Object> rename = Mapper.RENAME;
    private final transient Consumer<Stream<?>> renameAll = Mapper.RENAME_ALL;

    @Ephemeral
    final AtomicLong attempts = new AtomicLong();

    @Ephemeral
    final List<Change> attempted = new ArrayList<>();

    enum Change {
        FIELD,
        VAR_HANDLE,
        FINAL_FIELD,
        NESTED,
        WHOLE_STATE,
        IN_LIST,
        IN_RECORD,
        JACKSON,
        CALLBACK,
        CALLBACK_OF_STREAM,
        STREAM,
        BOUND_REFERENCE,
        AMONG_WOVEN_WRITES,
        LINKED_LATER,
        ATOMIC,
        DATE,
        BUILDER,
        COLLECTION,
        ITERATOR,
        UTILITY,
        UNBOUND_REFERENCE,
        STORED_REFERENCE,
        ARRAY_REFERENCE,
        BUFFER,
        BUFFER_SLICE,
        TYPED_BUFFER,
        STORED_TYPED_BUFFER,
        ARRAY_AS_LIST,
        KEPT_BEAN,
        KEPT_ARRAY,
        KEPT_BY_CLASS,
        KEPT_BY_CALLBACK,
        KEY_SET,
        KEY_SET_OF_TRACKED,
        ENTRY_SET,
        SUB_LIST,
        SERIALIZABLE_LAMBDA,
        SERIALIZABLE_REFERENCE,
        SERIALIZABLE_BOUND_REFERENCE,
        CONSTRUCTOR_REFERENCE,
        PREDICATE,
        TO_INT,
        REDUCTION,
        CLASSIFIER,
        STAGE,
        SUPPLIER,
        TO_COLLECTION,
        MATCHER,
        FORMATTER,
        IN_UNWOVEN_ELEMENT,
        KEPT_IN_LARGE_INDEX
    }

    /** Changes that other threads or callbacks make while the call waits. */
    enum Parallel {
        FIELDS,
        ARRAY,
        ARRAY_BESIDE_THE_CALLER,
        CAPTURED_ARRAY,
        ATOMIC,
        MAPPER,
        BUFFER,
        HELPER,
        HELPER_WITH_CAPTURED_ARRAY,
        FUTURE_OF_HELPER,
        AWAITED_BY_HELPER,
        RETURNED_TO_HELPER,
        PHASER
    }

    /** The same class with command logging. */
    @Checkpointed(journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    static final class Replayed extends Club {}

    record Request(Member member) {}

    static final class Address {
        private String city = "Rome";
    }

    static final class Member {
        private final String code;
        private String name = "new";
        private Address address = new Address();
        private final AtomicLong visits = new AtomicLong();
        private final Date seen = new Date(0);
        private final StringBuilder notes = new StringBuilder();
        private final List<String> tags = Binder.untrackedList();
        private final int[] scores = {2, 1};

        Member(int number) {
            code = "m" + number;
        }

        @Override
        public String toString() {
            return code + name + address.city + visits + seen.getTime() + notes + tags + Arrays.toString(scores);
        }
    }

    @Journaled
    void admit(int count) {
        for (int i = 0; i < count; i++) {
            members.add(new Member(i));
        }
    }

    @Journaled
    void buildIndex() {
        Member member = members.get(7);
        index.put(AtomicLong.class, member.visits);
        index.put(Date.class, member.seen);
        index.put(StringBuilder.class, member.notes);
        index.put(List.class, member.tags);
        index.put(int[].class, member.scores);
        index.put(Runnable.class, (Runnable) member.visits::incrementAndGet);
        index.put(Binder.class, new Binder(member));
        index.put(Supplier.class, Binder.sequence(member.visits));
        index.put(
                Object.class,
                Binder.ofMany(members.stream().map(each -> each.visits).toList()));
        Binder.register(member.visits);
    }

    @Atomic
    void atomicInParallel(Parallel change) {
        unseen().makeInParallel(change);
    }

    @Journaled
    void journaledInParallel(Parallel change) {
        unseen().makeInParallel(change);
    }

    /** Hides the state from the build, as a library's method does that forks and waits. */
    private Club unseen() {
        return List.of(this).getFirst();
    }

    private void makeInParallel(Parallel change) {
        byte[] captured = bytes;
        switch (change) {
            case FIELDS -> members.parallelStream().forEach(each -> each.name += "!");
            case ARRAY -> CompletableFuture.runAsync(() -> bytes[1]++).join();
            case ARRAY_BESIDE_THE_CALLER -> {
                captured[0]++;
                CompletableFuture.runAsync(() -> captured[1]++).join();
            }
            case CAPTURED_ARRAY ->
                IntStream.range(0, captured.length).parallel().forEach(i -> captured[i]++);
            case ATOMIC ->
                CompletableFuture.runAsync(() -> find(AtomicLong.class).incrementAndGet())
                        .join();
            case MAPPER ->
                Stream.of(CompletableFuture.runAsync(() -> members.forEach(rename)))
                        .forEach(CompletableFuture::join);
            case BUFFER ->
                CompletableFuture.runAsync(() -> view.put(0, (byte) 1)).join();
            case HELPER -> Binder.inBackground(() -> bytes[1]++);
            case HELPER_WITH_CAPTURED_ARRAY -> Binder.inBackground(() -> captured[1]++);
            case FUTURE_OF_HELPER -> Binder.start(() -> view.put(0, (byte) 1)).join();
            case AWAITED_BY_HELPER -> Binder.await(() -> view.put(0, (byte) 1));
            case RETURNED_TO_HELPER -> Binder.changeResult(() -> members.get(7));
            case PHASER -> {
                Phaser done = new Phaser(2);
                new Thread(() -> {
                            view.put(0, (byte) 1);
                            done.arrive();
                        })
                        .start();
                done.arriveAndAwaitAdvance();
            }
        }
    }

    @Atomic
    void atomic(Change change, boolean fails) {
        make(change, fails);
    }

    @Journaled
    void journaled(Change change, boolean fails) {
        make(change, fails);
    }

    @Checkpointed
    void checkpointed(Change change, boolean fails) {
        make(change, fails);
    }

    @Atomic
    void atomicAround(Change change, boolean innerFails, boolean fails) {
        around(change, innerFails, fails);
    }

    @Journaled
    void journaledAround(Change change, boolean innerFails, boolean fails) {
        around(change, innerFails, fails);
    }

    /** Each journaled call depends on a change that the method has made before. */
    @Checkpointed
    void renameAndRemember(List<String> names) {
        for (String each : names) {
            byField.accept(members.get(7), each);
            remember();
        }
    }

    @Journaled
    void remember() {
        remembered += members.get(7).name;
    }

    Member member() {
        return members.get(7);
    }

    private void around(Change change, boolean innerFails, boolean fails) {
        try {
            checkpointed(change, innerFails);
        } catch (IllegalStateException refused) {
            attempts.incrementAndGet();
        }
        failIf(fails);
    }

    private void make(Change change, boolean fails) {
        attempts.incrementAndGet();
        attempted.add(change);
        Member member = members.get(7);
        switch (change) {
            case FIELD -> byField.accept(member, "mapped");
            case VAR_HANDLE -> byHandle.accept(member, "mapped");
            case FINAL_FIELD -> byPath.accept(member, "code");
            case NESTED -> byPath.accept(member, "address/city");
            case WHOLE_STATE -> byPath.accept(this, "members/7/address/city");
            case IN_LIST -> byPath.accept(List.of(member), "0/name");
            case IN_RECORD -> byPath.accept(new Request(member), "member/name");
            case JACKSON ->
                byJackson.accept(member, "{\"name\":\"json\",\"address\":{\"city\":\"Oslo\"},\"tags\":[\"c\"]}");
            case CALLBACK -> members.forEach(rename);
            case CALLBACK_OF_STREAM -> members.stream().skip(7).limit(1).forEach(rename);
            case STREAM -> renameAll.accept(members.stream());
            case BOUND_REFERENCE -> members.forEach(rename::accept);
            case AMONG_WOVEN_WRITES -> {
                member.name = "first";
                byField.accept(member, "second");
                byPath.accept(member, "address/city");
                member.address.city += "!";
            }
            case LINKED_LATER -> {
                byField.accept(member, "first");
                member.address = members.get(8).address;
                byPath.accept(member, "address/city");
            }
            case ATOMIC -> find(AtomicLong.class).incrementAndGet();
            case DATE -> find(Date.class).setTime(5);
            case BUILDER -> find(StringBuilder.class).append(1L).append("b");
            case COLLECTION -> find(List.class).clear();
            case ITERATOR -> {
                Iterator<?> tags = find(List.class).iterator();
                tags.next();
                tags.remove();
            }
            case UTILITY -> Collections.reverse(find(List.class));
            case UNBOUND_REFERENCE -> List.of(find(AtomicLong.class)).forEach(AtomicLong::incrementAndGet);
            case STORED_REFERENCE -> find(Runnable.class).run();
            case ARRAY_REFERENCE -> Collections.singleton(find(int[].class)).forEach(Arrays::sort);
            case BUFFER -> view.put(0, (byte) 1);
            case BUFFER_SLICE -> view.slice(8, 8).putLong(-1);
            case TYPED_BUFFER -> view.asLongBuffer().put(3, 4);
            case STORED_TYPED_BUFFER -> numbers.put(2, 3);
            case ARRAY_AS_LIST -> seatList.set(1, "taken");
            case KEPT_BEAN -> find(Binder.class).run();
            case KEPT_ARRAY -> ofBytes.run();
            case KEPT_BY_CLASS -> Binder.changeRegistered();
            case KEPT_BY_CALLBACK -> List.of(1).forEach(listener);
            case KEY_SET -> feeNames.remove("a");
            case KEY_SET_OF_TRACKED -> rateNames.remove("a");
            case ENTRY_SET -> feeEntries.forEach(each -> each.setValue(9));
            case SUB_LIST -> firstRule.set(0, "z");
            case SERIALIZABLE_LAMBDA -> members.forEach((Consumer<Member> & Serializable) each -> rename.accept(each));
            case SERIALIZABLE_REFERENCE -> members.forEach((Consumer<Object> & Serializable) Binder::change);
            case SERIALIZABLE_BOUND_REFERENCE ->
                ((Runnable & Serializable) find(AtomicLong.class)::incrementAndGet).run();
            case CONSTRUCTOR_REFERENCE -> members.forEach(Binder.Eager::new);
            case PREDICATE -> members.removeIf(Binder.REJECT);
            case TO_INT -> members.stream().mapToInt(Binder.SCORE).forEach(score -> {});
            case REDUCTION -> Stream.<Object>of("", member).reduce(Binder.MERGE).ifPresent(merged -> {});
            case CLASSIFIER ->
                members.stream().collect(Collectors.groupingBy(Binder.CLASSIFY)).clear();
            case STAGE ->
                CompletableFuture.completedFuture(member).thenAccept(rename).join();
            case SUPPLIER -> {
                Supplier<?> sequence = find(Supplier.class);
                Object unused = Optional.empty().orElseGet(sequence);
            }
            case TO_COLLECTION -> {
                @SuppressWarnings("unchecked")
                List<String> tags = find(List.class);
                Object unused = Stream.of("c").collect(Collectors.toCollection(() -> tags));
            }
            case MATCHER -> Pattern.compile("a").matcher("tail").appendTail(find(StringBuilder.class));
            case FORMATTER -> DateTimeFormatter.ISO_DATE.formatTo(LocalDate.EPOCH, find(StringBuilder.class));
            case IN_UNWOVEN_ELEMENT -> Binder.runAll(List.of(find(Binder.class)));
            case KEPT_IN_LARGE_INDEX -> ((Runnable) find(Object.class)).run();
        }
        failIf(fails);
    }

    private static void failIf(boolean fails) {
        if (fails) {
            throw new IllegalStateException("refused");
        }
    }

    private <T> T find(Class<T> type) {
        return type.cast(Objects.requireNonNull(index.get(type)));
    }

    /**
     * Returns a description of the state. The method is checkpointed so that it exposes no object of the state; the
     * next call would always have to compare an exposed object.
     */
    @Checkpointed
    String describe() {
        return members.subList(6, 9)
                + remembered
                + Arrays.hashCode(bytes)
                + Arrays.toString(seats)
                + fees
                + rates
                + rules;
    }
}
