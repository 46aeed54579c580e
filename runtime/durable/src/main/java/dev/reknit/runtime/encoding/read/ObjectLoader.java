package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownObject;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.Slots;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.AddedFields;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.ConstructorValues;
import dev.reknit.runtime.encoding.types.CopiedComponent;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.GeneratedSubclassSerializer;
import dev.reknit.runtime.encoding.types.NamedValueLookup;
import dev.reknit.runtime.encoding.types.OmittedFields;
import dev.reknit.runtime.encoding.types.ReadContext;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateOwners;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateTypes;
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
 * Creates and fills the objects of a {@link GraphDecoding}. Each is addressed by its <i>slot</i>, its index among the
 * stored objects. Not thread-safe.
 *
 * <p>After {@link #record} has added all records, {@link #read} creates a root, or {@link #fill} restores a constructed
 * one. The other objects are reached because serializers call back through {@link #reader} for each reference:
 *
 * <ol>
 *   <li>At the first reference to an object, {@link #make} creates it from its final fields.
 *   <li>{@link #load} later sets its other fields. {@link LoadOrder} queues these calls, so cycles and long chains need
 *       no recursion.
 *   <li>{@link DeferredContents} adds its elements or entries: at once, or when its keys are complete.
 *   <li>{@link #finish} runs all queued work, and completes the objects.
 * </ol>
 *
 * <p>Two kinds of object skip the first step: those that the application has <i>constructed</i>, and live ones that
 * {@link PartReuse} or a {@link GraphPatch} keeps. Their slots are <i>bound</i> to the existing objects. An
 * <i>eager</i> object needs its parts complete when it is created; see {@link EagerObjects}.
 */
public final class ObjectLoader implements ReadContext {
    /** Stands for no slot, or no depth. */
    private static final int NONE = -1;

    private final StateTypes types;

    private final StoredGraph stored = new StoredGraph();

    private final Slots slots = stored.slots();

    // ---- the progress of each slot, which is first begun and finally restored

    /** The slots whose objects are created or under construction. */
    private final BitSet begun = new BitSet();

    /** The slots whose objects are completely restored. */
    private final BitSet restored = new BitSet();

    // ---- the slots that need special treatment

    /** The slots that are bound to constructed or live objects, which are only refilled. */
    final BitSet constructedSlots = new BitSet();

    /** The slots of objects that have their own durable state, but that an earlier version saved in this graph. */
    private final BitSet durableSlots = new BitSet();

    /** The slots whose objects were created while {@link #lenient}. They are loaded and filled in the same mode. */
    private final BitSet lenientSlots = new BitSet();

    /** The slots that are preserved as stored bytes, although their class is known. */
    private final BitSet opaqueSlots = new BitSet(0);

    // ---- the classes that do parts of the work; their constructors read the fields above them

    final StateReader reader = new StateReader(this);

    final DeferredContents deferred = new DeferredContents(this, stored);

    private final LibraryTables libraryTables = new LibraryTables();

    private final ConstructedObjects finals = new ConstructedObjects(this);

    final EagerObjects eager = new EagerObjects(stored);

    private final LoadOrder order = new LoadOrder(this, stored, eager, begun);

    private final FinalCycles cycles = new FinalCycles(this, stored);

    private final UnknownParts unknown;

    /** Null until a field with another type is read. */
    @Nullable
    ConvertedCollections conversions;

    /** Null unless the objects are read only to check them. */
    private final @Nullable ReadRehearsal rehearsal;

    /** Null unless live objects are kept. */
    @Nullable
    PartReuse reuse;

    // ---- the current load

    /** The object that {@link #fill} restores; null if the root is created from its record. */
    private @Nullable Object root;

    /** The comparators and clocks that the root's constructor has set. */
    private Map<ConstructorValues.Name, Object> namedValues = Map.of();

    /** Whether the state refers to a comparator or clock by name. */
    private boolean hasNamedValues;

    /** Whether {@link dev.reknit.AfterRecovery} methods are called. */
    private boolean runsCallbacks;

    /**
     * Whether the value of a removed field is being read. Such a value is only preserved, so its classes may be
     * unknown. Each method that reads values sets this flag first, and resets it afterwards.
     */
    private boolean lenient;

    /** The number of nested calls of {@link #make}, which recurses through final fields. */
    private int depth;

    /** The {@link #depth} at which {@link #loadWithoutEager} is running; {@link #NONE} if it is not. */
    private int depthWithoutEager = NONE;

    /** The components that the constructors of records have copied, until {@link #finish} completes them. */
    private final List<CopiedComponent> copies = new ArrayList<>(0);

    // ---- findings

    /** The class names of the maps and sets that have lost entries, because keys are now equal or are not found. */
    public final Set<String> collapsed = new TreeSet<>();

    /** The static fields that the state refers to by name. */
    final Set<Field> constants = new HashSet<>(0);

    /** Whether the decoded state differs from the stored bytes, for example because element types were converted. */
    private boolean differsFromStored;

    private boolean hasSkippedField;

    /** Whether {@link AddedFields} applies to any object, so that the state has values which the store lacks. */
    public boolean needsSaving;

    public ObjectLoader(StateTypes types) {
        this(types, null);
    }

    ObjectLoader(StateTypes types, @Nullable ReadRehearsal rehearsal) {
        this.rehearsal = rehearsal;
        this.runsCallbacks = rehearsal == null;
        this.types = types;
        this.unknown = new UnknownParts(stored, types, this::canResolve);
    }

    // ---- entry points

    /** Adds a stored record; see {@link GraphDecoding#record}. */
    public void record(int type, byte[] bytes) {
        stored.record(type, bytes);
        eager.clear();
    }

    /** Makes the load keep live objects where it can; see {@link GraphDecoding#share}. */
    public void reuse(LiveParts live) {
        reuse = new PartReuse(this, live);
    }

    @Override
    public ReadContext newGraph() {
        return new ObjectLoader(types);
    }

    @Override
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
        Object _ = ApplicationCode.run(() -> {
            StateReader.Place place = enter(slot);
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

    /** Admits the stored classes, and collects the {@link #namedValues} if the state names any. */
    void prepare(Object durable) {
        types.admit(stored.classes());
        for (StoredClass each : stored.classes()) {
            if (each.descriptor.name().equals(Descriptor.CONSTRUCTOR_VALUE)) {
                namedValues = ConstructorValues.of(durable, types);
                hasNamedValues = true;
            }
        }
    }

    /** Decodes the arguments of a call. In the bytes, they precede the objects that they refer to. */
    public @Nullable Object[] arguments(
            byte[] bytes, int from, int to, StoredClass call, List<Shape.Field> current, Map<Integer, Object> bound) {
        ByteInput in = new ByteInput(bytes, from, to);
        stored.valueSkipper().fields(call.descriptor, in, /* numbers= */ null);
        stored.replaceObjects(bytes, in);
        bound.forEach((number, object) -> slots.bind(number, object));
        forgetPreviousCall();
        return (@Nullable Object[]) ApplicationCode.run(() -> {
            StateReader.Place place = reader.leave();
            reader.enter(bytes, from, to, /* slotOfObject= */ NONE);
            reader.begin(call);
            @Nullable Object[] arguments = reader.takeAll(current);
            reader.goBack(place);
            finish();
            return arguments;
        });
    }

    /** Resets the loader, which is reused for the arguments of many calls. */
    private void forgetPreviousCall() {
        begun.clear();
        constructedSlots.clear();
        durableSlots.clear();
        restored.clear();
        lenientSlots.clear();
        opaqueSlots.clear();
        unknown.clear();
        conversions = null;
        hasSkippedField = false;
        lenient = false;
        order.clear();
        eager.clear();
        cycles.clear();
        copies.clear();
        depthWithoutEager = NONE;
        depth = 0;
        deferred.clear();
        libraryTables.clear();
        reader.reset();
    }

    /** Reads an inline JDK value, which contains no references. */
    public Object value(ByteInput in) {
        return ApplicationCode.run(() -> {
            StateReader.Place place = reader.leave();
            reader.enter(in.bytes, in.at, in.end, /* slotOfObject= */ NONE);
            reader.begin(StoredClass.NONE);
            Object value = Objects.requireNonNull(reader.takeReference());
            in.at = reader.at;
            reader.goBack(place);
            return value;
        });
    }

    // ---- step 1: creating an object

    /** Like {@link #object}, but returns null for an eager object while {@link #avoidsEager}, or in a final cycle. */
    @Override
    public @Nullable Object referred(long number) {
        int slot = stored.slot(number);
        if (conversions != null) {
            conversions.checkReference(slot);
        }
        boolean isPostponed = slots.objects[slot] == null && begun.get(slot) && cycles.postpone(slot);
        return isPostponed || (avoidsEager() && eager.isNeededToCreate(slot)) ? null : object(number);
    }

    @Override
    public @Nullable Object takeRetyped(StateReader in, String field, String descriptor) {
        if (conversions == null) {
            conversions = new ConvertedCollections(this);
        }
        return conversions.take(in, field, descriptor);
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
        if (depth > ReadContext.MAX_DEPTH / 2) {
            FinalFields.deepestFirst(stored, slot, each -> slots.objects[each] == null && !begun.get(each), this::make);
            made = slots.objects[slot];
        }
        return made != null ? made : make(slot);
    }

    /** Creates an object from its final fields, unless a live one takes its slot. Queues the loading of the rest. */
    private Object make(int slot) {
        if (lenient && unknown.contains(slot)) {
            opaqueSlots.set(slot);
        }
        StoredClass type = typeOf(slot);
        if (begun.get(slot)) {
            throw FinalCycles.unresolvable(type);
        }
        begun.set(slot);
        if (lenient) {
            lenientSlots.set(slot);
        }
        Serializer serializer = serializer(type);
        // An earlier version may have embedded a copy of another durable object. That object is looked up instead.
        if (serializer instanceof SaveableSerializer saveable
                && saveable.isDurableClass()
                && types.owners() != StateOwners.NONE) {
            return findOwner(slot, type, serializer.type());
        }
        Object live = reuse == null || opaqueSlots.get(slot) ? null : reuse.take(slot);
        if (live != null) {
            return live;
        }
        StateReader.Place place = enterToConstruct(slot);
        depth++;
        reader.begin(type);
        Object made = serializer.make(reader);
        slots.setCreated(slot, made);
        cycles.close(slot, made);
        depth--;
        loadLater(slot, place);
        return made;
    }

    /** Resolves an embedded copy of a durable object to the live object, using the key stored in the copy. */
    private Object findOwner(int slot, StoredClass type, Class<?> declared) {
        Object owner = types.owners().find(declared, FinalFields.keyOfEmbeddedCopy(this, slot, type, declared));
        if (rehearsal == null) {
            refill(slots.number(slot), owner);
        } else {
            rehearsal.restoreBlank(slot, owner);
        }
        return owner;
    }

    @Override
    public void bindUnderConstruction(int slot, Object object) {
        if (slot >= 0) {
            slots.objects[slot] = object;
        }
    }

    /** Leaves an object whose final fields have been read, and queues the loading of the rest. */
    void loadLater(int slot, StateReader.Place place) {
        if (!reader.isMapped()) { // The fields of a changed class are located from the start of the record.
            slots.places[slot] = reader.at;
        }
        reader.goBack(place);
        order.add(slot);
    }

    @Override
    public boolean isInFinalCycle(int slot) {
        return cycles.contains(slot);
    }

    // ---- instead of step 1: binding a slot to an existing object

    @Override
    public Object bindIfAbsent(long number, Object empty) {
        int slot = stored.slot(number); // May replace the array.
        Object existing = slots.objects[slot];
        if (existing == null) {
            refill(number, empty);
        }
        return existing == null ? empty : existing;
    }

    /**
     * Returns whether the object in a final field receives its saved data. A container's bean does only if the root
     * holds it; the bean then remains part of the state, or the next checkpoint would discard that data.
     */
    @Override
    public boolean claimAsState(int holderSlot, @Nullable Object existing) {
        OmittedFields.checkNotEphemeral(existing);
        if (existing instanceof Saveable
                && SaveableSerializer.isInjected(existing)
                && slots.objects[holderSlot] == root) {
            Host.keepAsState(existing);
        }
        return !SaveableSerializer.isInjected(existing);
    }

    @Override
    public boolean skipsFilling(long number, @Nullable Object existing) {
        return finals.skipsFilling(stored.slot(number), existing);
    }

    @Override
    public void refill(long number, @Nullable Object existing) {
        finals.refill(number, existing);
    }

    /**
     * Binds a slot to another durable object and returns true, so that an embedded copy of that object is ignored.
     * Returns false for any other object, and for a durable one that adopts the copy since it has no stored state yet.
     */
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
        constructedSlots.set(slot);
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
        StateReader.Place place = enter(slot);
        reader.begin(stored.typeOf(slot));
        if (live instanceof Saveable) {
            reader.skipFinalFields();
        } else {
            serializer.refill(live, reader);
        }
        loadLater(slot, place);
    }

    // ---- steps 2 and 3: loading its other fields and its contents

    /** Loads the fields and contents of the objects created so far. */
    void drain() {
        order.drain();
    }

    /** Like {@link #load}, but leaves null in the fields that would require an eager object to be created. */
    void loadWithoutEager(int slot) {
        depthWithoutEager = depth;
        load(slot);
        depthWithoutEager = NONE;
    }

    /** Returns whether {@link #loadWithoutEager} is reading a field itself, and not creating the field's value. */
    private boolean avoidsEager() {
        return depthWithoutEager == depth;
    }

    /** Loads the non-final fields and the contents of an object. */
    void load(int slot) {
        if (reuse != null && reuse.load(slot, avoidsEager(), lenientSlots.get(slot))) {
            return;
        }
        StoredClass type = typeOf(slot);
        Object made = Objects.requireNonNull(slots.objects[slot]);
        Serializer serializer = serializerFor(slot, made);
        StateReader.Place place = enter(slot);
        reader.begin(type);
        reader.passFinalFields();
        lenient = lenientSlots.get(slot);
        if (constructedSlots.get(slot)) {
            serializer.reload(made, reader);
        } else {
            serializer.load(made, reader);
        }
        needsSaving |=
                reader.isMapped() && AddedFields.initialize(serializer, made, constructedSlots.get(slot), reader);
        if (serializer instanceof FieldsSerializer && type.descriptor.contents() == Contents.NONE) {
            libraryTables.add(made);
        }
        lenient = true; // The values of removed fields may have classes that are gone.
        reader.keepUnknown(made);
        lenient = false;
        reader.passFields();
        int contentsAt = reader.at;
        reader.goBack(place);
        if (serializer instanceof EntriesSerializer) {
            reader.beginMap(slot, contentsAt);
        }
        if (type.descriptor.contents() != Contents.NONE && serializer.fillsLater()) {
            deferred.fillFrom(slot, DeferredContents.OWN_RECORD, contentsAt, /* count= */ 0);
        }
    }

    // ---- step 4: completing the load

    /** Loads all that is pending, repairs hash tables, converts elements, and calls {@code AfterRecovery} methods. */
    void finish() {
        // Assigning the final fields creates objects, so it precedes the loading of all that is pending.
        finals.finish();
        drain();
        deferred.resumeAll();
        // All keys are complete now, so the tables that have hashed a key too early can be repaired.
        if (reuse != null) {
            reuse.finish();
        }
        deferred.refillDefective(constructedSlots, collapsed::add);
        differsFromStored |= libraryTables.rehash(collapsed::add);
        // The remaining steps copy, check or expose the collections, so they need the repaired contents.
        copies.forEach(CopiedComponent::complete);
        copies.clear();
        finals.complete();
        eager.forEachBroken(constructedSlots, collapsed::add);
        settle();
    }

    /**
     * Completes the objects that are not restored yet: converts the elements whose declared type has changed, calls the
     * {@code AfterRecovery} methods, and then reports the added fields that are still unset.
     */
    private void settle() {
        List<Object> withCallbacks = new ArrayList<>();
        BitSet evolved = new BitSet(0); // The new objects whose class has other fields than were stored.
        for (int slot = 0; slot < slots.count(); slot++) {
            Object made = slots.objects[slot];
            // A final field or readResolve has bound a number to a constant, which later records name instead.
            differsFromStored |= made != null
                    && types.constants() != null
                    && Serializers.isDeclaredConstant(made, Serializers.of(made.getClass()));
            if (made == null || !AfterRecoveryStep.concerns(made) || durableSlots.get(slot) || restored.get(slot)) {
                continue;
            }
            restored.set(slot);
            AfterRecoveryStep step = AfterRecoveryStep.of(made.getClass());
            differsFromStored |= step.convert(made, constructedSlots.get(slot));
            boolean isCreatedHere = begun.get(slot) && !constructedSlots.get(slot);
            if (runsCallbacks && isCreatedHere && ResolvedClass.of(typeOf(slot)).mapping() != null) {
                evolved.set(slot);
            }
            if (runsCallbacks && made != root && step.hasCallbacks()) {
                withCallbacks.add(made);
            }
        }
        withCallbacks.forEach(AfterRecoveryStep::recovered);
        for (int i = evolved.nextSetBit(0); i >= 0; i = evolved.nextSetBit(i + 1)) {
            ResolvedClass.of(typeOf(i)).reportUnset(Objects.requireNonNull(slots.objects[i]), types);
        }
    }

    // ---- eager objects

    @Override
    public void finishPartsOf(int slot) {
        if (slot >= 0 && eager.has(slot)) {
            boolean wasLenient = lenient;
            order.finishPartsOf(slot);
            cycles.checkClosed();
            lenient = wasLenient;
        }
    }

    @Override
    public boolean markEager(int slot) {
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
    public void noteMergedKeys(int slot, String collection) {
        if (slot < 0 || !eager.has(slot)) { // An eager object is examined once its keys are complete.
            collapsed.add(collection);
        }
    }

    @Override
    public void addCopiedComponents(List<CopiedComponent> components) {
        copies.addAll(components);
    }

    // ---- classes, serializers and named values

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

    /** Returns the serializer for an object. A library object is read as it was stored, not as it is saved now. */
    Serializer serializerFor(int slot, Object made) {
        if (made instanceof UnknownObject preserved) {
            return preserved.serializer;
        }
        Serializer current = GeneratedSubclassSerializer.ofExisting(made);
        boolean hasLibraryFormat = current instanceof FormSerializer
                || current instanceof FieldsSerializer
                || Form.of(stored.typeOf(slot).descriptor) != null;
        if (!hasLibraryFormat) {
            return current;
        }
        Serializer saved = ResolvedClass.of(stored.typeOf(slot)).serializer(types);
        boolean isCreatedFromRecord = slots.objects[slot] == made && !constructedSlots.get(slot);
        // A constructed object of another class cannot be read in the saved format.
        return saved.type() == made.getClass() || isCreatedFromRecord ? saved : current;
    }

    StoredClass typeOf(int slot) {
        return opaqueSlots.get(slot) ? ResolvedClass.of(stored.typeOf(slot)).opaque() : stored.typeOf(slot);
    }

    @Override
    public StoredClass readAs(StoredClass type, ByteInput in) {
        boolean isOpaque = lenient && unknown.containsValue(type, in);
        return isOpaque ? ResolvedClass.of(type).opaque() : type;
    }

    @Override
    public boolean setLenient(boolean now) {
        boolean before = lenient;
        lenient = now;
        return before;
    }

    /** Returns whether an object was created for a removed field, so that its contents may have unknown classes. */
    boolean isLenient(int slot) {
        return lenientSlots.get(slot);
    }

    @Override
    public Map<ConstructorValues.Name, Object> namedValues() {
        return namedValues;
    }

    @Override
    public @Nullable Object substitute(ConstructorValues.Name name) {
        // Only a rehearsal lacks the constructor. A field that is a list now gets no comparator from it anyway.
        boolean isCreatingSet = conversions != null && conversions.isCreatingSet;
        return rehearsal == null || isCreatingSet ? null : rehearsal.substitute(name);
    }

    private boolean canResolve(StoredClass type, ByteInput in) {
        return NamedValueLookup.resolve(ConstructorValues.read(type.descriptor, in, types), types, namedValues) != null;
    }

    @Override
    public StateTypes types() {
        return types;
    }

    @Override
    public StoredGraph stored() {
        return stored;
    }

    @Override
    public boolean defersContents() {
        return !deferred.isFilling();
    }

    /** Returns the number of objects that are under construction. */
    int depth() {
        return depth;
    }

    /** Returns whether application code has not yet seen an object, other than in {@code hashCode} or comparisons. */
    boolean isNew(int slot) {
        return begun.get(slot) && !restored.get(slot) && !durableSlots.get(slot);
    }

    /** Returns whether an object was created from its record, rather than by a constructor of the application. */
    boolean isFromRecord(int slot) {
        return begun.get(slot) && !constructedSlots.get(slot) && slots.objects[slot] != null;
    }

    /** Moves the reader to the next unread field of an object, and returns its previous position. */
    StateReader.Place enter(int slot) {
        return enter(slot, NONE);
    }

    /** Like {@link #enter(int)}, and notifies the reader that this object is under construction. */
    StateReader.Place enterToConstruct(int slot) {
        return enter(slot, slot);
    }

    private StateReader.Place enter(int slot, int constructing) {
        StateReader.Place place = reader.leave();
        reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], constructing);
        return place;
    }

    // ---- findings

    @Override
    public void noteDiffersFromStored() {
        differsFromStored = true;
    }

    @Override
    public void noteConstant(Field field) {
        constants.add(field);
    }

    @Override
    public void noteSkippedField() {
        hasSkippedField = true;
    }

    /** Returns whether the last {@link #arguments} had other fields than their current classes. */
    public boolean hasSkippedField() {
        return hasSkippedField;
    }

    /** Returns the findings about the final fields of constructed objects. */
    public ConstructedObjects finals() {
        return finals;
    }

    /** Returns whether the objects are exactly as stored, so that the next encoding can build on the stored bytes. */
    public boolean isAsStored() {
        return !differsFromStored && collapsed.isEmpty() && durableSlots.isEmpty();
    }
}
