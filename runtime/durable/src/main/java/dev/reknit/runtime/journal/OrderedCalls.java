package dev.reknit.runtime.journal;

import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.encoding.CallDecoding;
import dev.reknit.runtime.encoding.CallEncoding;
import dev.reknit.runtime.encoding.CallShape;
import dev.reknit.runtime.encoding.ClassTable;
import dev.reknit.runtime.encoding.FieldNotes;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.journal.Declaration.DeclaredMethod;
import dev.reknit.runtime.journal.commands.CurrentCall;
import dev.reknit.runtime.journal.commands.Entry;
import dev.reknit.runtime.journal.commands.EntryInvoker;
import dev.reknit.runtime.journal.commands.RecordedInputs;
import dev.reknit.runtime.journal.commands.Replay;
import dev.reknit.runtime.journal.commands.UuidSecret;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The journaled calls on one object that several processes have, where all of them make each call in one order. The caller's thread encodes the call and
 * {@linkplain Sender gives it away}; whoever knows the order {@linkplain #run runs} it, on every process, as a journal is run again after a crash.
 *
 * <p>An encoded call says all that it needs: its method by name and version, the classes of its arguments, its seed of chance, and where its caller is. The time
 * comes from the order. Safe for use by several threads, but for {@link #run}.
 *
 * @hidden Internal; not part of the API.
 */
public final class OrderedCalls {
    private static final CallEncoding.Known NONE = (object, number) -> false;
    private static final CallShape RESULT = CallShape.of("result", List.of("result"), List.of("Ljava/lang/Object;"));

    /** In the place of the length of the classes: {@link FieldNotes} come first. */
    private static final int NOTES = -1;

    /** Precedes the secret of a call. No call without one begins so, since it is not valid modified UTF-8. */
    private static final int SECRET = -1;

    /** Whether there ever were any in this process. */
    private static volatile boolean used;

    private final Journal journal;
    private final StateTypes types;
    private final Sender sender;
    private final Map<JournaledMethod, Head> heads = new ConcurrentHashMap<>();
    private final Map<DeclaredMethod, EntryInvoker> invokers = new ConcurrentHashMap<>();

    /** What the last call that was run had, and most likely the next one has. */
    private final Repeated<EntryInvoker> lastInvoker = new Repeated<>();

    private final Repeated<Region> lastRegion = new Repeated<>();
    private final Repeated<CallDecoding> lastClasses = new Repeated<>();

    /** Has calls made by every process. */
    @FunctionalInterface
    public interface Sender {
        /**
         * Returns when a call was made, with what it returned.
         *
         * @param method for messages
         * @param memory of the attempts that the caller makes
         * @throws Throwable what the call threw, or kept it from being made
         */
        @Nullable
        Object send(byte[] call, String method, CallMemory memory) throws Throwable;
    }

    /** Creates those of an object whose journal is never opened. */
    public OrderedCalls(Journal journal, StateTypes types, Sender sender) {
        this.journal = journal;
        this.types = types;
        this.sender = sender;
        use();
    }

    private static void use() {
        used = true;
    }

    /** Whether any object may have its calls ordered; in most programs no call has to ask its own. */
    static boolean isUsed() {
        return used;
    }

    // ---- for the caller

    Sent begin(Object self, JournaledMethod method) {
        Journal around = CurrentCall.ofThread().journal();
        UndoLog log = UndoLog.current();
        if (around != null) {
            throw new IllegalStateException(method + " on " + journal + " is called by a journaled call on " + around
                    + ", which is replayed on each machine, or after a crash. Call it after that, from a"
                    + " method that is not journaled");
        }
        if (log != null && log.unit() != null) {
            throw new IllegalStateException(method + " on " + journal
                    + " is called by an @Atomic method, and other machines could not roll it back. Call it before"
                    + " or after that");
        }
        if (InstanceLock.of(self).isHeldByCurrentThread()) {
            throw new IllegalStateException(method + " on " + journal
                    + " is called by another method of the object, which holds the object's lock. Annotate that"
                    + " with @Journaled, too, so that both are one call, or make the calls from outside of the"
                    + " object");
        }
        return new Sent(self, method);
    }

    /** How each call of a method begins, and what the method is called. */
    private record Head(byte[] bytes, String name) {}

    /** One call, from its arguments to its answer. */
    public final class Sent {
        private final Object self;
        private final JournaledMethod method;
        private final ClassTable classes = new ClassTable();
        private final CallEncoding arguments = new CallEncoding(classes);

        private Sent(Object self, JournaledMethod method) {
            this.self = self;
            this.method = method;
            classes.allow(types);
        }

        public StateWriter arguments() {
            return arguments.begin(method);
        }

        public @Nullable Object answer() throws Throwable {
            Head head = heads.computeIfAbsent(method, each -> new Head(head(each), each.toString()));
            return sender.send(
                    encoded(head.bytes(), classes, arguments), head.name(), CallMemory.of(self, method.method()));
        }
    }

    private static byte[] head(JournaledMethod method) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream to = new DataOutputStream(bytes)) {
            to.writeUTF(method.name());
            to.writeInt(method.version());
            to.writeUTF(method.signature());
            to.writeByte(method.method().getParameterCount());
            for (var each : method.method().getParameters()) {
                to.writeUTF(each.getName());
            }
            return bytes.toByteArray();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private byte[] encoded(byte[] head, ClassTable classes, CallEncoding arguments) {
        int length = arguments.end(NONE);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(head.length + length + 64);
        try (DataOutputStream to = new DataOutputStream(bytes)) {
            to.write(head);
            to.writeLong(ThreadLocalRandom.current().nextLong());
            Region region = Region.now();
            to.writeUTF(region.zone());
            to.writeUTF(region.locale().toLanguageTag());
            to.writeUTF(region.format().toLanguageTag());
            write(classes, arguments.bytes(), length, to);
            return bytes.toByteArray();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private void write(ClassTable classes, byte[] values, int length, DataOutputStream to) throws IOException {
        byte[] described = classes.describe(0);
        FieldNotes notes = classes.size() == 0 ? FieldNotes.NONE : FieldNotes.of(List.of(described), types);
        if (!notes.equals(FieldNotes.NONE)) {
            to.writeInt(NOTES);
            to.writeUTF(notes.text());
        }
        to.writeInt(described.length);
        to.write(described);
        to.write(values, 0, length);
    }

    // ---- for the order

    /** Adds a new secret to an encoded call, which makes its UUIDs cryptographically strong. */
    public static byte[] withSecret(byte[] call) {
        ByteBuffer to = ByteBuffer.allocate(Integer.BYTES + RecordType.SECRET_BYTES + call.length);
        UuidSecret.generate().write(to.putInt(SECRET));
        return to.put(call).array();
    }

    /**
     * Makes a call. Called with the object's lock, by one thread at a time.
     *
     * @param millis when it is made, in ms since 1970-01-01T00:00Z
     * @param given is shown the arguments before the body gets them
     * @throws ReplayException if this version of the class cannot make it; nothing has changed
     */
    public Outcome run(Object self, byte[] call, long millis, Consumer<@Nullable Object[]> given) {
        ByteBuffer bytes = ByteBuffer.wrap(call);
        UuidSecret secret = bytes.getInt(0) == SECRET ? UuidSecret.read(bytes.position(Integer.BYTES)) : null;
        try (DataInputStream from =
                new DataInputStream(new ByteArrayInputStream(call, bytes.position(), bytes.remaining()))) {
            EntryInvoker invoker = lastInvoker.read(
                    call,
                    from,
                    in -> invokers.computeIfAbsent(
                            readHead(in), declared -> EntryInvoker.of(declared, journal.methods())));
            long seed = from.readLong();
            Region region = lastRegion.read(
                    call,
                    from,
                    in -> new Region(
                            in.readUTF(), Locale.forLanguageTag(in.readUTF()), Locale.forLanguageTag(in.readUTF())));
            JournaledMethod method = Replay.method(0, invoker);
            @Nullable Object[] arguments = arguments(call, from, invoker);
            given.accept(arguments);
            RecordedInputs inputs =
                    new RecordedInputs(millis, TimeUnit.MILLISECONDS.toNanos(millis), seed, secret, region);
            return run(self, method, arguments, inputs);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** The object has a state that was saved, with the hash of the calls up to there. */
    public void goOnFrom(long hash) {
        journal.hash(hash);
    }

    private static DeclaredMethod readHead(DataInputStream from) throws IOException {
        String name = from.readUTF();
        int version = from.readInt();
        String signature = from.readUTF();
        List<String> parameters = new ArrayList<>();
        for (int left = from.readUnsignedByte(); left > 0; left--) {
            parameters.add(from.readUTF());
        }
        return new DeclaredMethod(name, version, signature, parameters);
    }

    private @Nullable Object[] arguments(byte[] call, DataInputStream from, EntryInvoker invoker) throws IOException {
        try {
            @Nullable
            Object[] values =
                    read(lastClasses.read(call, from, this::readClasses), from, invoker.stored(), invoker.today());
            invoker.generic().convert(values, List.of());
            return values;
        } catch (StateReadException unreadable) {
            lastClasses.forget();
            throw new ReplayException(
                    0, invoker.entry(), "its arguments cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    private CallDecoding readClasses(DataInputStream from) throws IOException {
        CallDecoding decoding = new CallDecoding(types);
        int first = from.readInt();
        FieldNotes notes = first == NOTES ? new FieldNotes(from.readUTF()) : FieldNotes.NONE;
        byte[] described = from.readNBytes(first == NOTES ? from.readInt() : first);
        notes.check(List.of(described), types);
        decoding.classes(described);
        return decoding;
    }

    private static @Nullable Object[] read(
            CallDecoding decoding, DataInputStream from, CallShape stored, CallShape today) throws IOException {
        byte[] values = new byte[from.available()];
        from.readFully(values);
        return decoding.arguments(values, 0, values.length, stored, today, Map.of());
    }

    private Outcome run(Object self, JournaledMethod method, @Nullable Object[] arguments, RecordedInputs inputs) {
        CurrentCall current = CurrentCall.ofThread();
        current.enter(journal, inputs);
        journal.replayNext(
                new Entry(0, 0, inputs.millis(), inputs.nanos(), inputs.seed(), 0, 0, 0, true, null), List.of());
        Outcome outcome;
        try {
            outcome = new Outcome(method.handle().invokeExact(self, arguments), null);
        } catch (VirtualMachineError ofThisProcess) {
            boolean unused = journal.takeReplaying();
            throw new ReplayException(0, method.toString(), "it throws " + ofThisProcess, ofThisProcess);
        } catch (Throwable thrown) {
            outcome = new Outcome(null, thrown);
        } finally {
            current.leave();
        }
        if (journal.takeReplaying()) {
            throw new ReplayException(
                    0,
                    method.toString(),
                    "it did not run: the call was intercepted before its body",
                    outcome.failure());
        }
        return outcome;
    }

    /** A part of a call that is read only if its bytes are not those of the last time. For one thread. */
    private static final class Repeated<T> {
        private byte[] bytes = {};
        private @Nullable T value;

        interface Reader<T> {
            T read(DataInputStream from) throws IOException;
        }

        T read(byte[] call, DataInputStream from, Reader<T> reader) throws IOException {
            int at = call.length - from.available();
            T known = value;
            if (known != null
                    && Arrays.equals(bytes, 0, bytes.length, call, at, Math.min(call.length, at + bytes.length))) {
                from.skipNBytes(bytes.length);
                return known;
            }
            T read = reader.read(from);
            bytes = Arrays.copyOfRange(call, at, call.length - from.available());
            value = read;
            return read;
        }

        void forget() {
            value = null;
        }
    }

    // ---- results

    /** Whether something is so plain that nobody can change it. */
    public static boolean isValue(@Nullable Object object) {
        return object == null
                || object instanceof String
                || object instanceof Boolean
                || object instanceof Enum<?>
                || (object instanceof Number && object.getClass().getName().startsWith("java.lang."));
    }

    /**
     * What a call returned, for another process, or as something that nobody else has.
     *
     * @return null if that cannot be saved
     */
    public byte @Nullable [] encode(@Nullable Object result) {
        ClassTable classes = new ClassTable();
        classes.allow(types);
        CallEncoding encoding = new CallEncoding(classes);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream to = new DataOutputStream(bytes)) {
            encoding.begin().putReference(result);
            int length = encoding.end(NONE);
            write(classes, encoding.bytes(), length, to);
            return bytes.toByteArray();
        } catch (RuntimeException refused) {
            return null;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /**
     * Undoes {@link #encode}.
     *
     * @throws StateReadException if this version of the program cannot read it
     */
    public @Nullable Object decode(byte[] result) {
        try (DataInputStream from = new DataInputStream(new ByteArrayInputStream(result))) {
            return Objects.requireNonNull(read(readClasses(from), from, RESULT, RESULT))[0];
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
