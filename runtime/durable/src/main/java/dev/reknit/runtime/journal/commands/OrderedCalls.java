package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.read.CallShape;
import dev.reknit.runtime.encoding.read.FieldNotes;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.write.CallEncoding;
import dev.reknit.runtime.journal.ReplayException;
import dev.reknit.runtime.journal.records.Declaration.DeclaredMethod;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.journal.records.LocaleDefaults;
import dev.reknit.runtime.journal.records.RecordType;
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
 * The journaled calls on a replicated object, which every process executes in the same order. The caller's thread
 * encodes a call and passes it to a {@link Sender}. In each process, the thread that knows the order then {@linkplain
 * #run runs} it, as recovery replays a journal.
 *
 * <p>An encoded call is self-contained: it has the method's name and version, the classes of its arguments, its random
 * seed, and the caller's time zone and locales. It gets its time when its place in the order is decided. This class
 * also encodes the results. Thread-safe, except for {@link #run}.
 *
 * @hidden Internal; not part of the API.
 */
public final class OrderedCalls {
    // The layout of an encoded call:
    // 1. Optionally, SECRET_MARKER and a UuidSecret, which withSecret() prepends.
    // 2. The "head": the method's name, version, signature and parameter names.
    // 3. The random seed, and the locale defaults: the time zone and two locales.
    // 4. Optionally, NOTES_MARKER and the FieldNotes.
    // 5. The length of the class descriptors, the descriptors, and the values.
    // An encoded result consists of 4 and 5. The two markers are read at different places, so they can be equal.

    /** Treats no object as a part of the state, so that all are encoded by value. */
    private static final CallEncoding.Known NO_KNOWN_PARTS = (object, number) -> false;

    private static final CallShape RESULT = CallShape.of("result", List.of("result"), List.of("Ljava/lang/Object;"));

    /**
     * The marker that is written in place of the length of the class descriptors if {@link FieldNotes} precede them.
     */
    private static final int NOTES_MARKER = -1;

    /**
     * The marker that precedes the {@link UuidSecret} of a call. A call without a secret never begins with these bytes,
     * since they are not valid modified UTF-8.
     */
    private static final int SECRET_MARKER = -1;

    /** Whether this process has ever had a replicated object. */
    private static volatile boolean used;

    private final Journal journal;
    private final StateTypes types;
    private final Sender sender;
    private final Map<JournaledMethod, Head> heads = new ConcurrentHashMap<>();
    private final Map<DeclaredMethod, EntryInvoker> invokers = new ConcurrentHashMap<>();

    /** Caches of the parts of the last call, which the next call most likely shares. */
    private final LastDecoded<EntryInvoker> lastInvoker = new LastDecoded<>();

    private final LastDecoded<LocaleDefaults> lastLocaleDefaults = new LastDecoded<>();
    private final LastDecoded<CallDecoding> lastClasses = new LastDecoded<>();

    /** Submits calls for execution by every process. */
    @FunctionalInterface
    public interface Sender {
        /**
         * Submits a call, waits until it has been executed, and returns its result.
         *
         * @param method the method, for messages
         * @param memory shared by the caller's attempts
         * @throws Throwable the call's exception, or the reason why it was not executed
         */
        @Nullable
        Object send(byte[] call, String method, CallMemory memory) throws Throwable;
    }

    /** Creates the ordered calls of an object whose journal is never opened. */
    public OrderedCalls(Journal journal, StateTypes types, Sender sender) {
        this.journal = journal;
        this.types = types;
        this.sender = sender;
        markUsed();
    }

    private static void markUsed() {
        used = true;
    }

    /**
     * Returns whether this process has ever had a replicated object. Most applications have none, so their calls can
     * skip looking up whether the target object is replicated.
     */
    static boolean isUsed() {
        return used;
    }

    // ---- for the caller

    /** Begins a call on the caller's side. Rejects it within a journaled or atomic call, or under the object's lock. */
    Sent begin(Object self, JournaledMethod method) {
        Journal enclosing = CurrentCall.ofThread().journal();
        UndoLog log = UndoLog.current();
        if (enclosing != null) {
            throw new IllegalStateException(method + " on " + journal + " is called by a journaled call on " + enclosing
                    + ", which is replayed on each machine, or after a crash. Call it after that, from a"
                    + " method that is not journaled");
        }
        if (log != null && log.transaction() != null) {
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

    /** The encoded prefix of every call of a method, and the method's name. */
    private record Head(byte[] bytes, String name) {}

    /** One call on the caller's side, from its arguments to its result. */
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

        /** Sends the call, waits until it has been executed, and returns its result. */
        public @Nullable Object answer() throws Throwable {
            Head head = heads.computeIfAbsent(method, each -> new Head(encodeHead(each), each.toString()));
            return sender.send(
                    encodeCall(head.bytes(), classes, arguments), head.name(), CallMemory.of(self, method.method()));
        }
    }

    private static byte[] encodeHead(JournaledMethod method) {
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

    /** Returns a whole call: its head, a new random seed, the locale defaults, and the arguments with their classes. */
    private byte[] encodeCall(byte[] head, ClassTable classes, CallEncoding arguments) {
        int length = arguments.end(NO_KNOWN_PARTS);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(head.length + length + 64);
        try (DataOutputStream to = new DataOutputStream(bytes)) {
            to.write(head);
            to.writeLong(ThreadLocalRandom.current().nextLong());
            LocaleDefaults localeDefaults = LocaleDefaults.now();
            to.writeUTF(localeDefaults.zone());
            to.writeUTF(localeDefaults.locale().toLanguageTag());
            to.writeUTF(localeDefaults.format().toLanguageTag());
            writeClassesAndValues(classes, arguments.bytes(), length, to);
            return bytes.toByteArray();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Writes the descriptors of the classes, followed by the encoded values. */
    private void writeClassesAndValues(ClassTable classes, byte[] values, int length, DataOutputStream to)
            throws IOException {
        byte[] described = classes.describe(0);
        FieldNotes notes = classes.size() == 0 ? FieldNotes.NONE : FieldNotes.of(List.of(described), types);
        if (!notes.equals(FieldNotes.NONE)) {
            to.writeInt(NOTES_MARKER);
            to.writeUTF(notes.text());
        }
        to.writeInt(described.length);
        to.write(described);
        to.write(values, 0, length);
    }

    // ---- for the thread that applies calls

    /** Adds a new secret to an encoded call, which makes its UUIDs cryptographically strong. */
    public static byte[] withSecret(byte[] call) {
        ByteBuffer to = ByteBuffer.allocate(Integer.BYTES + RecordType.SECRET_BYTES + call.length);
        UuidSecret.generate().write(to.putInt(SECRET_MARKER));
        return to.put(call).array();
    }

    /**
     * Executes a call. Must be called by one thread at a time, with the object's lock held.
     *
     * @param millis the time of the call, in milliseconds since the epoch
     * @param given receives the arguments before the body runs
     * @throws ReplayException if this version of the class cannot execute the call; nothing has changed
     */
    public Outcome run(Object self, byte[] call, long millis, Consumer<@Nullable Object[]> given) {
        ByteBuffer bytes = ByteBuffer.wrap(call);
        UuidSecret secret = bytes.getInt(0) == SECRET_MARKER ? UuidSecret.read(bytes.position(Integer.BYTES)) : null;
        try (DataInputStream from =
                new DataInputStream(new ByteArrayInputStream(call, bytes.position(), bytes.remaining()))) {
            EntryInvoker invoker = lastInvoker.read(call, from, this::readInvoker);
            long seed = from.readLong();
            LocaleDefaults localeDefaults = lastLocaleDefaults.read(call, from, OrderedCalls::readLocaleDefaults);
            JournaledMethod method = Replay.method(/* position= */ 0, invoker);
            @Nullable Object[] arguments = readArguments(call, from, invoker);
            given.accept(arguments);
            RecordedInputs inputs =
                    new RecordedInputs(millis, TimeUnit.MILLISECONDS.toNanos(millis), seed, secret, localeDefaults);
            return invoke(self, method, arguments, inputs);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private EntryInvoker readInvoker(DataInputStream from) throws IOException {
        return invokers.computeIfAbsent(readHead(from), declared -> EntryInvoker.of(declared, journal.methods()));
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

    private static LocaleDefaults readLocaleDefaults(DataInputStream from) throws IOException {
        String zone = from.readUTF();
        Locale locale = Locale.forLanguageTag(from.readUTF());
        Locale format = Locale.forLanguageTag(from.readUTF());
        return new LocaleDefaults(zone, locale, format);
    }

    private @Nullable Object[] readArguments(byte[] call, DataInputStream from, EntryInvoker invoker)
            throws IOException {
        try {
            @Nullable
            Object[] values = readValues(
                    lastClasses.read(call, from, this::readClasses), from, invoker.stored(), invoker.today());
            // Adapt the arguments to the generic types that the parameters have now.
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
        FieldNotes notes = FieldNotes.NONE;
        int length = from.readInt();
        if (length == NOTES_MARKER) {
            notes = new FieldNotes(from.readUTF());
            length = from.readInt();
        }
        byte[] described = from.readNBytes(length);
        notes.check(List.of(described), types);
        decoding.classes(described);
        return decoding;
    }

    private static @Nullable Object[] readValues(
            CallDecoding decoding, DataInputStream from, CallShape stored, CallShape today) throws IOException {
        byte[] values = new byte[from.available()];
        from.readFully(values);
        return decoding.arguments(values, 0, values.length, stored, today, Map.of());
    }

    /**
     * Invokes the woven method as if it replayed a journal entry, so that its gate appends nothing. {@code replayNext}
     * sets a flag for that purpose, which the gate clears by {@code takeReplaying}. A flag that is still set afterwards
     * shows that the call has not reached the gate.
     */
    private Outcome invoke(Object self, JournaledMethod method, @Nullable Object[] arguments, RecordedInputs inputs) {
        CurrentCall current = CurrentCall.ofThread();
        current.enter(journal, inputs);
        // No such entry exists. It only tells the journal to hash the call in the current format.
        Entry dummy = new Entry(
                /* object= */ 0,
                /* method= */ 0,
                inputs.millis(),
                inputs.nanos(),
                inputs.seed(),
                /* before= */ 0,
                /* after= */ 0,
                /* collections= */ 0,
                /* returned= */ true,
                /* secret= */ null);
        journal.replayNext(dummy, /* parts= */ List.of());
        Outcome outcome;
        try {
            outcome = new Outcome(method.invoker().invoke(self, arguments), null);
        } catch (VirtualMachineError ofThisProcess) {
            boolean _ = journal.takeReplaying(); // Clears the flag, in case the gate was not reached.
            throw new ReplayException(0, method.toString(), "it throws " + ofThisProcess, ofThisProcess);
        } catch (Throwable thrown) {
            outcome = new Outcome(null, thrown);
        } finally {
            current.leave();
        }
        boolean missedGate = journal.takeReplaying();
        if (missedGate) {
            throw new ReplayException(
                    0,
                    method.toString(),
                    "it did not run: the call was intercepted before its body",
                    outcome.failure());
        }
        return outcome;
    }

    /**
     * Returns whether the arguments of the last {@link #run} had exactly the fields of this version of the application.
     */
    public boolean hasReadAllArguments() {
        return !Objects.requireNonNull(lastClasses.value).hasSkippedField();
    }

    /** Continues the running hash of the calls from the value in a saved state that the object has loaded. */
    public void goOnFrom(long hash) {
        journal.hash(hash);
    }

    /** A part of a call that is decoded only if its bytes differ from the previous call's. Not thread-safe. */
    private static final class LastDecoded<T> {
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

    /** Returns whether an object is of a simple immutable type. */
    public static boolean isValue(@Nullable Object object) {
        return object == null
                || object instanceof String
                || object instanceof Boolean
                || object instanceof Enum<?>
                || (object instanceof Number && object.getClass().getName().startsWith("java.lang."));
    }

    /**
     * Encodes the result of a call, for another process or to make a private copy.
     *
     * @return null if the result cannot be saved
     */
    public byte @Nullable [] encode(@Nullable Object result) {
        ClassTable classes = new ClassTable();
        classes.allow(types);
        CallEncoding encoding = new CallEncoding(classes);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream to = new DataOutputStream(bytes)) {
            encoding.begin().putReference(result);
            int length = encoding.end(NO_KNOWN_PARTS);
            writeClassesAndValues(classes, encoding.bytes(), length, to);
            return bytes.toByteArray();
        } catch (RuntimeException refused) {
            return null;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws StateReadException if this version of the application cannot read it
     */
    public @Nullable Object decode(byte[] result) {
        try (DataInputStream from = new DataInputStream(new ByteArrayInputStream(result))) {
            return Objects.requireNonNull(readValues(readClasses(from), from, RESULT, RESULT))[0];
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
