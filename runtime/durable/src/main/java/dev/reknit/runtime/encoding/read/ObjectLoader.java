package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.ConstructorValues;
import dev.reknit.runtime.encoding.GraphDecoding;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateOwners;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownObject;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.Slots;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.StoredGraph.Piece;
import dev.reknit.runtime.encoding.types.AddedFields;
import dev.reknit.runtime.encoding.types.CopiedComponent;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.GeneratedSubclassSerializer;
import dev.reknit.runtime.encoding.types.NamedValueLookup;
import dev.reknit.runtime.encoding.types.ReadContext;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.internal.Host;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates and fills the objects of a {@link GraphDecoding}, each addressed by its <i>slot</i>. Not thread-safe.
 *
 * <p>After {@link #record} has added all records, {@link #read} creates a root, or {@link #fill(Object, long)} restores
 * a constructed one. Serializers call back through {@link #reader} for each reference. At the first one to an object,
 * {@link #make} creates it from its final fields. Its other fields and contents follow in {@link #load}, as scheduled
 * by {@link LoadOrder}, so cycles and long chains need no recursion. Collections that hash or compare incomplete
 * objects wait in {@link DeferredContents}. Finally, {@link #finish} runs all queued work, and completes the objects.
 *
 * <p>The object of a slot is created from its record, is {@link #given} by a constructor of the application, or is a
 * live one that {@link PartReuse} keeps. An <i>eager</i> object needs its parts complete when it is created; see {@link
 * EagerObjects}. A <i>lenient</i> read accepts unknown classes.
 */
public final class ObjectLoader implements ReadContext {
    private final StateTypes types;
    private final StoredGraph stored = new StoredGraph();
    private final Slots slots = stored.slots();
    /** The class names of the maps and sets that have lost entries, because keys are now equal or are not found. */
    public final Set<String> collapsed = new TreeSet<>();

    private final List<CopiedComponent> copies = new ArrayList<>(0); // Completed by finish().
    final StateReader reader = new StateReader(this);
    private final DeferredContents deferred = new DeferredContents(this, stored);
    private final LibraryTables libraryTables = new LibraryTables();
    private final ConstructedObjects finals = new ConstructedObjects(this);
    /** The comparators and clocks that the root's constructor has set. */
    private Map<ConstructorValues.Name, Object> constructed = Map.of();

    /** Whether the state refers to such values by name. */
    private boolean hasNamedValues;

    /** The slots whose objects are created or under construction. */
    private final BitSet begun = new BitSet();

    /** The slots whose objects were created by application constructors, and are only refilled. */
    final BitSet given = new BitSet();

    final EagerObjects eager = new EagerObjects(stored);
    private final LoadOrder order = new LoadOrder(this, stored, eager, begun);

    /** The {@link #depth} at which {@link #loadWithoutEager} is running; -1 if it is not. */
    private int depthWithoutEager = -1;

    /** The number of nested calls of {@link #make}, which recurses through final fields. */
    private int depth;

    /** Whether a removed field is read, whose classes may be gone. {@link #lenientSlots} lists its objects. */
    private boolean lenient;

    private boolean hasSkippedField;

    /** The slots whose objects are completely restored. */
    private final BitSet restored = new BitSet();

    /** Whether the decoded state differs from the stored bytes, for example because element types were converted. */
    private boolean differsFromStored;

    /** The object that {@link #fill(Object, long)} restores; null if the root is created from its record. */
    private @Nullable Object root;

    /** The slots of objects that have their own durable state, but that an earlier version saved in this graph. */
    private final BitSet durableSlots = new BitSet();

    private final BitSet lenientSlots = new BitSet(); // The slots whose objects were created while lenient.

    /** Whether {@link dev.reknit.AfterRecovery} methods are called. */
    private boolean runsCallbacks;
    /** The slots that are preserved as stored bytes, although their class is known. */
    private final BitSet opaque = new BitSet(0);

    private final UnknownParts unknown;

    /** Null until a field with another type is read. */
    @Nullable
    ConvertedCollections conversions;

    /** The static fields that the state refers to by name. */
    final Set<Field> constants = new HashSet<>(0);

    /** Whether {@link AddedFields} applies to any object, so that the state has values which the store lacks. */
    public boolean hasInitializedFields;

    /** Null unless the objects are read only to check them. */
    private final @Nullable ReadRehearsal rehearsal;

    /** Null unless live objects are kept. */
    @Nullable
    PartReuse reuse;

    public ObjectLoader(StateTypes types) {
        this(types, null);
    }

    ObjectLoader(StateTypes types, @Nullable ReadRehearsal rehearsal) {
        this.rehearsal = rehearsal;
        this.runsCallbacks = rehearsal == null;
        this.types = types;
        this.unknown = new UnknownParts(stored, types, this::canResolve);
    }

    /** Adds a stored record; see {@link GraphDecoding#record}. */
    public void record(int type, byte[] bytes) {
        stored.record(type, bytes);
        eager.clear();
    }

    /** Makes the load keep live objects where it can; see {@link GraphDecoding#share}. */
    public void reuse(LiveParts live) {
        reuse = new PartReuse(this, live);
    }

    /** Creates an object and all that it leads to; see {@link GraphDecoding#read}. */
    public Object read(long number) {
        return ApplicationCode.run(() -> {
            types.admit(stored.classes());
            Object made = object(number);
            finish();
            return made;
        });
    }

    /** Restores the saved state into a constructed root; see {@link GraphDecoding#fill}. */
    public void fill(Object root, long number) {
        ApplicationCode.run(() -> {
            prepare(root);
            StoredClass type = stored.typeOf(stored.slot(number));
            Serializer saved = serializer(type);
            this.root = root;
            finals.begin(root);
            FinalFields.checkRoot(root, type.descriptor, saved instanceof SaveableSerializer ? saved : null);
            refill(number, root);
            finish();
            differsFromStored |= hasNamedValues && ConstructorValues.recovered(stored, types);
            return root;
        });
    }

    /** See {@link GraphDecoding#readFields}. */
    public Map<String, @Nullable Object> readFields(Object live, long number) {
        int slot = stored.slot(number);
        Descriptor type = stored.typeOf(slot).descriptor;
        Map<Shape.Field, String> names = new IdentityHashMap<>();
        type.levels()
                .forEach(level -> level.fields().forEach(each -> names.put(each, level.name() + '.' + each.name())));
        Map<String, @Nullable Object> values = new HashMap<>();
        prepare(live);
        slots.objects[slot] = live;
        restored.set(slot);
        runsCallbacks = false;
        Object unused = ApplicationCode.run(() -> {
            StateReader.Place place = enter(slot, /* constructing= */ -1);
            reader.begin(StoredClass.NONE);
            for (Shape.Field each : type.fields()) {
                lenient = true; // The class may no longer have this field.
                values.put(names.get(each), reader.boxed(each.letter()));
            }
            lenient = false;
            reader.goBack(place);
            finish();
            return live;
        });
        return values;
    }

    /** Admits the stored classes, and collects the {@link #constructed} values if the state names any. */
    void prepare(Object durable) {
        types.admit(stored.classes());
        for (StoredClass each : stored.classes()) {
            if (each.descriptor.name().equals(Descriptor.CONSTRUCTOR_VALUE)) {
                constructed = ConstructorValues.of(durable, types);
                hasNamedValues = true;
            }
        }
    }

    /** Decodes the arguments of a call. In the bytes, they precede the objects that they refer to. */
    public @Nullable Object[] arguments(
            byte[] bytes, int from, int to, StoredClass call, List<Shape.Field> current, Map<Integer, Object> bound) {
        ByteInput in = new ByteInput(bytes, from, to);
        stored.scan().fields(call.descriptor, in, /* numbers= */ null);
        stored.only(bytes, in);
        bound.forEach((number, object) -> slots.objects[slots.of(number)] = object);
        begun.clear(); // The loader is reused, so forget the previous call.
        given.clear();
        durableSlots.clear();
        restored.clear();
        lenientSlots.clear();
        opaque.clear();
        unknown.clear();
        conversions = null;
        hasSkippedField = false;
        lenient = false;
        order.clear();
        eager.clear();
        copies.clear();
        depthWithoutEager = -1;
        depth = 0;
        deferred.clear();
        libraryTables.clear();
        reader.reset();
        return (@Nullable Object[]) ApplicationCode.run(() -> {
            StateReader.Place place = reader.leave();
            reader.enter(bytes, from, to, /* slotOfObject= */ -1);
            reader.begin(call);
            @Nullable Object[] arguments = reader.takeAll(current);
            reader.goBack(place);
            finish();
            return arguments;
        });
    }

    /** Reads an inline JDK value, which contains no references. */
    public Object value(ByteInput in) {
        return ApplicationCode.run(() -> {
            StateReader.Place place = reader.leave();
            reader.enter(in.bytes, in.at, in.end, /* slotOfObject= */ -1);
            reader.begin(StoredClass.NONE);
            Object value = Objects.requireNonNull(reader.takeReference());
            in.at = reader.at;
            reader.goBack(place);
            return value;
        });
    }

    /** Returns whether application code has not yet seen an object, other than in {@code hashCode} or comparisons. */
    boolean isNew(int slot) {
        return begun.get(slot) && !restored.get(slot) && !durableSlots.get(slot);
    }

    @Override
    public StateTypes types() {
        return types;
    }

    @Override
    public Map<ConstructorValues.Name, Object> constructed() {
        return constructed;
    }

    @Override
    public @Nullable Object substitute(ConstructorValues.Name name) {
        return rehearsal == null || (conversions != null && conversions.isCreatingSet)
                ? null
                : rehearsal.substitute(name);
    }

    /** Returns whether an object was created from its record, rather than by a constructor of the application. */
    boolean isFromRecord(int slot) {
        return begun.get(slot) && !given.get(slot) && slots.objects[slot] != null;
    }

    private boolean canResolve(StoredClass type, ByteInput in) {
        return NamedValueLookup.resolve(ConstructorValues.read(type.descriptor, in, types), types, constructed) != null;
    }

    @Override
    public StoredClass readAs(StoredClass type, ByteInput in) {
        return lenient && unknown.containsValue(type, in)
                ? ResolvedClass.of(type).opaque()
                : type;
    }

    private StoredClass typeOf(int slot) {
        return opaque.get(slot) ? ResolvedClass.of(stored.typeOf(slot)).opaque() : stored.typeOf(slot);
    }

    /** Notes that the state differs from the stored bytes, so that the next encoding cannot build on them. */
    @Override
    public void outdated() {
        differsFromStored = true;
    }

    @Override
    public void skippedField() {
        hasSkippedField = true;
    }

    /** Returns whether the last {@link #arguments} had other fields than their current classes. */
    public boolean hasSkippedField() {
        return hasSkippedField;
    }

    @Override
    public boolean isReplaced(long number, @Nullable Object existing) {
        return finals.isReplaced(stored.slot(number), existing);
    }

    @Override
    public boolean isInFinalCycle(int slot) {
        return FinalFields.isInCycle(this, slot, /* asDeclared= */ false)
                && FinalFields.isInCycle(this, slot, /* asDeclared= */ true);
    }

    @Override
    public StoredGraph stored() {
        return stored;
    }

    @Override
    public boolean defersContents() {
        return !deferred.isFilling();
    }

    DeferredContents deferred() {
        return deferred;
    }

    /**
     * Moves the reader to the next unread field of an object, and returns its previous position.
     *
     * @param constructing the slot of the object under construction; -1 for none
     */
    StateReader.Place enter(int slot, int constructing) {
        StateReader.Place place = reader.leave();
        reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], constructing);
        return place;
    }

    /** Returns the serializer for an object. A library object is read as it was stored, not as it is saved now. */
    Serializer serializerFor(int slot, Object made) {
        if (made instanceof UnknownObject unknown) {
            return unknown.serializer;
        }
        Serializer current = GeneratedSubclassSerializer.ofThere(made);
        if (current instanceof FormSerializer
                || current instanceof FieldsSerializer
                || Form.of(stored.typeOf(slot).descriptor) != null) {
            Serializer saved = ResolvedClass.of(stored.typeOf(slot)).serializer(types);
            return saved.type() == made.getClass() || (slots.objects[slot] == made && !given.get(slot))
                    ? saved
                    : current;
        }
        return current;
    }

    @Override
    public boolean lenient(boolean now) {
        boolean before = lenient;
        lenient = now;
        return before;
    }

    @Override
    public Serializer serializer(StoredClass type) {
        Serializer serializer = ResolvedClass.of(type).serializer(types);
        if (serializer instanceof UnknownSerializer && !lenient) {
            serializer = ResolvedClass.of(type).searchAgain(types);
            if (serializer instanceof UnknownSerializer) {
                throw types.unknown(type.descriptor.name());
            }
        }
        return serializer;
    }

    /** Like {@link #object}, but in {@link #loadWithoutEager} returns null instead of creating an eager object. */
    @Override
    public @Nullable Object referred(long number) {
        if (conversions != null) {
            conversions.checkReference(stored.slot(number));
        }
        return depthWithoutEager == depth && eager.needsEagerToCreate(stored.slot(number)) ? null : object(number);
    }

    @Override
    public @Nullable Object retyped(StateReader in, String field, String descriptor) {
        conversions = conversions == null ? new ConvertedCollections(this) : conversions;
        return conversions.take(in, field, descriptor);
    }

    @Override
    public void constant(Field field) {
        constants.add(field);
    }

    /** Returns the object with a number, and creates it if necessary. Its contents may not be loaded yet. */
    Object object(long number) {
        int slot = stored.slot(number);
        Object made = slots.objects[slot];
        if (made != null) {
            if (made instanceof UnknownObject && !lenient) {
                throw types.unknown(stored.typeOf(slot).descriptor.name());
            }
            return made;
        }
        // Avoid a stack overflow: create a long chain of final fields from its far end.
        if (depth > MAX_DEPTH / 2) {
            FinalFields.deepestFirst(stored, slot, each -> slots.objects[each] == null && !begun.get(each), this::make);
            made = slots.objects[slot];
            return made != null ? made : make(slot);
        }
        return make(slot);
    }

    private Object make(int slot) {
        if (lenient && unknown.contains(slot)) {
            opaque.set(slot);
        }
        StoredClass type = typeOf(slot);
        if (begun.get(slot)) {
            throw new StateReadException("The saved state has an object of the class " + type.descriptor.name()
                    + " in a reference cycle that cannot be rebuilt: it consists of final fields, components of"
                    + " records, or elements of Set.of and keys of Map.of. Make one of the fields not final.");
        }
        begun.set(slot);
        if (lenient) {
            lenientSlots.set(slot);
        }
        Serializer serializer = serializer(type);
        if (serializer instanceof SaveableSerializer saveable
                && saveable.owns()
                && types.owners() != StateOwners.NONE) {
            return findOwner(slot, type, serializer.type());
        }
        Object live = reuse == null || opaque.get(slot) ? null : reuse.take(slot);
        if (live != null) {
            return live;
        }
        StateReader.Place place = enter(slot, slot);
        depth++;
        reader.begin(type);
        Object made = serializer.make(reader);
        slots.setCreated(slot, made);
        depth--;
        loadLater(slot, place);
        return made;
    }

    /** Leaves an object whose final fields have been read, and queues the loading of the rest. */
    void loadLater(int slot, StateReader.Place place) {
        if (!reader.isMapped()) { // The fields of a changed class are located from the start of the record.
            slots.places[slot] = reader.at;
        }
        reader.goBack(place);
        order.add(slot);
    }

    /** Resolves an embedded copy of a durable object to the live object, using the key stored in the copy. */
    private Object findOwner(int slot, StoredClass type, Class<?> declared) {
        Object owner = types.owners().find(declared, FinalFields.key(this, slot, type, declared));
        if (rehearsal == null) {
            refill(slots.number(slot), owner);
        } else {
            rehearsal.restoreOwner(slot, owner);
        }
        return owner;
    }

    @Override
    public void constructing(int slot, Object object) {
        if (slot >= 0) {
            slots.objects[slot] = object;
        }
    }

    /** Loads all that is pending, repairs hash tables, converts elements, and calls {@code AfterRecovery} methods. */
    void finish() {
        finals.finish();
        drain();
        deferred.fillAll();
        if (reuse != null) {
            reuse.finish();
        }
        deferred.refillDefective(given, collapsed::add);
        differsFromStored |= libraryTables.rehash(collapsed::add);
        copies.forEach(CopiedComponent::complete);
        copies.clear();
        finals.complete();
        eager.forEachBroken(given, collapsed::add);
        // Settling converts the elements whose declared type has changed, and finds the callbacks.
        List<Object> recovered = new ArrayList<>();
        BitSet evolved = new BitSet(0); // The new objects whose class has other fields than were stored.
        for (int i = 0; i < slots.count(); i++) {
            Object made = slots.objects[i];
            if (made != null && Settling.concerns(made) && !durableSlots.get(i) && !restored.get(i)) {
                restored.set(i);
                Settling settling = Settling.of(made.getClass());
                differsFromStored |= settling.convert(made, given.get(i));
                evolved.set(
                        i,
                        runsCallbacks
                                && !given.get(i)
                                && begun.get(i)
                                && ResolvedClass.of(typeOf(i)).mapping() != null);
                if (runsCallbacks && made != root && settling.hasCallbacks()) {
                    recovered.add(made);
                }
            }
        }
        recovered.forEach(Settling::recovered);
        for (int i = evolved.nextSetBit(0); i >= 0; i = evolved.nextSetBit(i + 1)) {
            ResolvedClass.of(typeOf(i)).reportUnset(Objects.requireNonNull(slots.objects[i]), types);
        }
    }

    /** Loads the fields and contents of the objects created so far. */
    void drain() {
        order.drain();
    }

    @Override
    public void finishPartsOf(int slot) {
        if (slot >= 0 && eager.has(slot)) {
            boolean wasLenient = lenient;
            order.finishPartsOf(slot);
            lenient = wasLenient;
        }
    }

    @Override
    public void mergedKeys(int slot, String collection) {
        if (slot < 0 || !eager.has(slot)) { // An eager object is examined once its keys are complete.
            collapsed.add(collection);
        }
    }

    @Override
    public boolean foundEager(int slot) {
        if (slot < 0 || eager.parts(slot).isEmpty()) {
            return false;
        }
        differsFromStored = true; // The copies are not in any checkpoint.
        if (eager.has(slot)) {
            return false;
        }
        eager.add(stored.typeOf(slot));
        return true;
    }

    @Override
    public void copied(List<CopiedComponent> components) {
        copies.addAll(components);
    }

    /** Like {@link #load}, but leaves null in the fields that would require an eager object to be created. */
    void loadWithoutEager(int slot) {
        depthWithoutEager = depth;
        load(slot);
        depthWithoutEager = -1;
    }

    /** Loads the non-final fields and the contents of an object. */
    void load(int slot) {
        if (reuse != null && reuse.load(slot, depthWithoutEager == depth, lenientSlots.get(slot))) {
            return;
        }
        StoredClass type = typeOf(slot);
        Object made = Objects.requireNonNull(slots.objects[slot]);
        Serializer serializer = serializerFor(slot, made);
        StateReader.Place place = enter(slot, /* constructing= */ -1);
        reader.begin(type);
        reader.passFinalFields();
        lenient = lenientSlots.get(slot);
        if (given.get(slot)) {
            serializer.reload(made, reader);
        } else {
            serializer.load(made, reader);
        }
        hasInitializedFields |= reader.isMapped() && AddedFields.initialize(serializer, made, given.get(slot), reader);
        if (serializer instanceof FieldsSerializer) {
            libraryTables.add(made);
        }
        lenient = true; // The values of removed fields may have classes that are gone.
        reader.keepUnknown(made);
        lenient = false;
        reader.passFields();
        int at = reader.at;
        reader.goBack(place);
        if (serializer instanceof EntriesSerializer) {
            reader.beginMap(slot, at);
        }
        if (type.descriptor.contents() != Contents.NONE && serializer.fillsLater()) {
            fill(slot, /* from= */ -1, at, /* count= */ 0);
        }
    }

    /**
     * Continues to fill an object with its contents.
     *
     * @param from the index of the chunk to continue with; -1 for the object's own record
     * @param at the offset in that chunk
     * @param count the number of elements that were already added
     */
    void fill(int slot, int from, int at, int count) {
        Object made = Objects.requireNonNull(slots.objects[slot]);
        Serializer serializer = serializerFor(slot, made);
        List<Piece> more = stored.pieces(slot);
        int index = count;
        ListOfKeys keys = null;
        lenient = lenientSlots.get(slot);
        StateReader.Place place = reader.leave();
        for (int i = from; i < more.size(); i++) {
            Piece piece =
                    i < 0 ? new Piece(DescriptorTable.MORE, slots.parts[slot], at, slots.ends[slot]) : more.get(i);
            reader.enter(stored.part(piece.part()), i == from ? at : piece.from(), piece.to(), -1);
            reader.begin(StoredClass.NONE);
            if (piece.kind() == DescriptorTable.MORE) {
                index = addContents(slot, made, serializer, index);
            } else if (!reader.mustWaitForChanges(stored.typeOf(slot).descriptor)) {
                keys = keys == null && made instanceof List<?> list ? new ListOfKeys(list) : keys;
                serializer.change(keys == null ? made : keys.set, reader);
            }
            int reached = reader.at;
            boolean waits = reader.takeWaiting();
            reader.goBack(place);
            if (waits) {
                deferred.add(slot, i, reached, index);
                break;
            }
        }
        lenient = false;
        if (keys != null) {
            keys.copyToList();
        }
        if (conversions != null) {
            conversions.filled(slot);
        }
    }

    /**
     * Like {@code fill}, but returns false if a {@code hashCode} or comparator throws, as it may need later objects.
     */
    boolean tryToFill(int slot, int from, int at, int count) {
        StateReader.Place place = reader.leave();
        int before = depth;
        try {
            fill(slot, from, at, count);
            return true;
        } catch (RuntimeException thrown) {
            if (thrown instanceof StateReadException || depth != before) {
                throw thrown;
            }
            reader.goBack(place);
            lenient = false;
            return false;
        }
    }

    /** Clears an object, and returns the offset at which its stored contents begin. */
    int empty(int slot) {
        Object made = Objects.requireNonNull(slots.objects[slot]);
        serializerFor(slot, made).clear(made);
        ByteInput in = stored.atFields(slot);
        stored.scan().fields(stored.typeOf(slot).descriptor, in, /* numbers= */ null);
        return in.at;
    }

    private int addContents(int slot, Object made, Serializer serializer, int index) {
        int before = serializer instanceof FormSerializer ? -1 : keyCount(made);
        int reached = serializer.fill(made, reader, index);
        if (before >= 0 && keyCount(made) - before < reached - index) {
            deferred.collapsed(slot); // Keys were equal, perhaps only because they are still incomplete.
        }
        return reached;
    }

    private static int keyCount(Object made) {
        return made instanceof Map<?, ?> map ? map.size() : made instanceof Set<?> set ? set.size() : -1;
    }

    @Override
    public Object into(long number, Object empty) {
        Object existing = slots.objects[stored.slot(number)];
        if (existing != null) {
            return existing;
        }
        refill(number, empty);
        return empty;
    }

    /**
     * Returns whether the object in a final field receives its saved data. A container's bean does only if the root
     * holds it; the bean then remains part of the state, or the next checkpoint would discard that data.
     */
    @Override
    public boolean claim(int holder, @Nullable Object existing) {
        if (existing instanceof Saveable && SaveableSerializer.isInjected(existing) && slots.objects[holder] == root) {
            Host.keepAsState(existing);
        }
        return !SaveableSerializer.isInjected(existing);
    }

    @Override
    public void refill(long number, @Nullable Object existing) {
        finals.refill(number, existing);
    }

    /** Returns whether an object has its own durable state and takes no saved data. If so, binds the slot to it. */
    boolean bindIfDurable(int slot, Object existing) {
        if (existing == root || !SaveableSerializer.isOwner(existing)) {
            return false;
        }
        durableSlots.set(slot);
        if (types.owners().takesOver(existing)) {
            return false;
        }
        slots.objects[slot] = existing;
        return true;
    }

    /** Binds a slot to an object that an application constructor has created. */
    void bindConstructed(int slot, Object existing) {
        slots.objects[slot] = existing;
        given.set(slot);
        begun.set(slot);
    }

    /** Binds a slot to a complete object of a live graph, to which a {@link GraphPatch} is applied. */
    void bindLive(int slot, Object live) {
        bindConstructed(slot, live);
        restored.set(slot);
    }

    /** Queues a {@linkplain #bindLive live} object to receive the non-final fields and the contents of its record. */
    void update(int slot) {
        Object live = Objects.requireNonNull(slots.objects[slot]);
        Serializer serializer = serializerFor(slot, live);
        serializer.clear(live);
        StateReader.Place place = enter(slot, /* constructing= */ -1);
        reader.begin(stored.typeOf(slot));
        if (live instanceof Saveable) {
            reader.skipFinalFields();
        } else {
            serializer.refill(live, reader);
        }
        loadLater(slot, place);
    }

    /** Returns the final fields, as {@code Class.field}, whose constructed value differs from the saved one. */
    public List<String> differing() {
        return finals.differing();
    }

    /** See {@link GraphDecoding#skippedClasses}. */
    public List<String> skipped() {
        return finals.skipped();
    }

    /** See {@link GraphDecoding#overwrittenStatics}. */
    public List<String> overwrittenStatics() {
        return finals.overwrittenStatics();
    }

    /** See {@link GraphDecoding#replacedFinalFields}. */
    public List<String> replaced() {
        return finals.replaced();
    }

    /** Returns whether the objects are exactly as stored, so that the next encoding can build on the stored bytes. */
    public boolean isAsStored() {
        return !differsFromStored && collapsed.isEmpty() && durableSlots.isEmpty();
    }
}
