package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.StoredGraph.Piece;
import dev.reknit.runtime.internal.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds objects from the records of a full {@link GraphEncoding} and of the incremental encodings that follow it.
 * Pass all records first, oldest first, then read the roots. Not thread-safe.
 *
 * <p>An object is created at the first reference to it, by generated code that reads its final fields. Its other fields
 * and its contents are loaded later, in {@link LoadOrder}. Hashed and sorted collections are filled last, by
 * {@link DeferredContents}.
 *
 * @hidden Internal; not part of the API.
 */
public final class GraphDecoding {
    /** Limits the recursion depth through final fields. Beyond half of it, objects are created deepest first. */
    static final int MAX_DEPTH = 200;

    private final StateTypes types;
    private final StoredGraph stored = new StoredGraph();
    private final Slots slots = stored.slots();
    private final List<String> differing = new ArrayList<>(0);
    private final Set<String> collapsed = new TreeSet<>();
    private final List<CopiedComponent> copies = new ArrayList<>(0);
    private final StateReader reader = new StateReader(this);
    private final DeferredContents late = new DeferredContents(this, stored);
    private final LibraryTables libraryTables = new LibraryTables();
    private final FixedParts fixed = new FixedParts(this);
    private final AssignedFinals assigned = new AssignedFinals(this);

    /** The comparators and clocks that the root's constructor has set. */
    private Map<ConstructorValues.Name, Object> constructed = Map.of();

    /** Actions to run once all final fields have been paired with saved objects. */
    private final List<Runnable> afterFinals = new ArrayList<>(0);

    private final BitSet underWay = new BitSet();

    /** The slots whose objects were created by application constructors, and are only refilled. */
    private final BitSet given = new BitSet();

    private final EagerObjects eager = new EagerObjects(stored);
    private final LoadOrder order = new LoadOrder(this, stored, eager, underWay);

    /** The depth at which fields are read without creating eager objects; -1 for none. */
    private int withoutEager = -1;

    private int depth;

    /** Whether the current value belongs to a removed field. {@link #lenientSlots} lists such fields' objects. */
    private boolean lenient;

    /** The slots whose objects are completely restored. */
    private final BitSet settled = new BitSet();

    /** Whether the decoded state differs from the stored bytes, for example because element types were converted. */
    private boolean converted;

    /** The object that {@link #fill(Object, long)} restores; null if the root is created from its record. */
    private @Nullable Object root;

    /** The slots of objects that have their own durable state, but that an earlier version saved in this graph. */
    private final BitSet owners = new BitSet();

    private final BitSet lenientSlots = new BitSet();

    /** Whether {@link dev.reknit.AfterRecovery} methods are called. */
    private boolean notifies = true;
    /** The slots that are preserved as stored bytes, although their class is known. */
    private final BitSet opaque = new BitSet(0);

    private final UnknownParts unknown;

    /** Creates a decoding that may instantiate the given types. */
    public GraphDecoding(StateTypes types) {
        this.types = types;
        this.unknown = new UnknownParts(stored, types, this::canResolve);
    }

    /**
     * Adds a record. The array is not copied.
     *
     * @param type a record type of {@link RecordSink}
     * @throws StateReadException if the record is corrupt
     */
    public void record(int type, byte[] bytes) {
        stored.record(type, bytes);
        eager.clear();
    }

    /**
     * Creates the object with a number, and all objects reachable from it.
     *
     * @throws StateReadException if an object cannot be created
     */
    public Object read(long number) {
        return ApplicationCode.run(() -> {
            types.admit(stored.classes());
            Object made = object(number);
            finish();
            return made;
        });
    }

    /**
     * Restores the state of an already constructed object, including the objects in its final fields.
     *
     * @throws StateReadException if the state cannot be restored; the object may then be partly filled
     */
    public void fill(Object root, long number) {
        ApplicationCode.run(() -> {
            prepare(root);
            StoredClass type = stored.typeOf(stored.slot(number));
            Serializer saved = serializer(type);
            this.root = root;
            FinalFields.checkRoot(root, type.descriptor, saved instanceof SaveableSerializer ? saved : null);
            refill(number, root);
            finish();
            return root;
        });
    }

    /**
     * Decodes the fields of a durable object without changing it, and calls no {@link dev.reknit.AfterRecovery} method.
     *
     * @param live the instance to which references to the durable object resolve
     * @return the values by {@code declaringClass.name}
     * @throws StateReadException if they cannot be decoded
     */
    public Map<String, @Nullable Object> readFields(Object live, long number) {
        int slot = stored.slot(number);
        Descriptor type = stored.typeOf(slot).descriptor;
        Map<Shape.Field, String> names = new IdentityHashMap<>();
        type.levels()
                .forEach(level -> level.fields().forEach(each -> names.put(each, level.name() + '.' + each.name())));
        Map<String, @Nullable Object> values = new HashMap<>();
        prepare(live);
        slots.objects[slot] = live;
        settled.set(slot);
        notifies = false;
        Object unused = ApplicationCode.run(() -> {
            StateReader.Place place = reader.leave();
            reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], -1);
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

    private void prepare(Object durable) {
        types.admit(stored.classes());
        for (StoredClass each : stored.classes()) {
            if (each.descriptor.name().equals(ConstructorValues.NAME)) {
                constructed = ConstructorValues.of(durable);
            }
        }
    }

    /** Decodes the arguments of a call. In the bytes, they precede the objects that they refer to. */
    @Nullable
    Object[] arguments(
            byte[] bytes, int from, int to, StoredClass call, List<Shape.Field> today, Map<Integer, Object> there) {
        ByteInput in = new ByteInput(bytes, from, to);
        stored.scan().fields(call.descriptor, in, null);
        stored.only(bytes, in);
        there.forEach((number, object) -> slots.objects[slots.of(number)] = object);
        underWay.clear();
        given.clear();
        owners.clear();
        settled.clear();
        lenientSlots.clear();
        opaque.clear();
        unknown.clear();
        lenient = false;
        order.clear();
        eager.clear();
        copies.clear();
        withoutEager = -1;
        depth = 0;
        late.clear();
        libraryTables.clear();
        reader.reset();
        return (@Nullable Object[]) ApplicationCode.run(() -> {
            StateReader.Place place = reader.leave();
            reader.enter(bytes, from, to, -1);
            reader.begin(call);
            @Nullable Object[] arguments = reader.takeAll(today);
            reader.goBack(place);
            finish();
            return arguments;
        });
    }

    /** Reads an inline JDK value, which contains no references. */
    Object value(ByteInput in) {
        return ApplicationCode.run(() -> {
            StateReader.Place place = reader.leave();
            reader.enter(in.bytes, in.at, in.end, -1);
            reader.begin(StoredClass.NONE);
            Object value = Objects.requireNonNull(reader.takeReference());
            in.at = reader.at;
            reader.goBack(place);
            return value;
        });
    }

    /** Returns the final fields, as {@code Class.field}, whose constructed value differs from the saved one. */
    public List<String> differingFinalFields() {
        return differing.isEmpty() ? List.of() : differing.stream().distinct().toList();
    }

    /** Returns the types of the maps and sets that lost entries because some of their keys have become equal. */
    public Set<String> collapsed() {
        return collapsed;
    }

    /** Returns the saved fields, as {@code Class.field}, that match no field of the current classes. */
    public List<String> unknownFields() {
        List<String> names = new ArrayList<>();
        for (StoredClass each : stored.classes()) {
            FieldMapping route = each.route();
            if (route != null) {
                route.lost().forEach(field -> names.add(each.descriptor.name() + '.' + field));
            }
        }
        return names;
    }

    /**
     * Registers the numbers of the decoded objects and classes in a table, so that the next encoding can be
     * incremental. If a class has changed since it was stored, only reserves the numbers: the next checkpoint must then
     * be full, because equal keys may have different bytes before and after the change.
     *
     * @return whether the next encoding may be incremental
     */
    public boolean know(ObjectTable table) {
        boolean current = !converted
                && collapsed.isEmpty()
                && owners.isEmpty()
                && stored.classes().stream().allMatch(StoredClass::isCurrent);
        if (current) {
            stored.classes().forEach(each -> table.classes().add(each.descriptor));
        }
        for (int i = 0; i < slots.count(); i++) {
            Object made = slots.objects[i];
            if (made != null && current && !owners.get(i)) {
                table.put(made, slots.number(i));
            } else {
                table.numberBehind(slots.number(i));
            }
        }
        for (int i = 0; current && i < slots.count(); i++) {
            Object made = slots.objects[i];
            if (made != null) {
                table.expect(made);
            }
        }
        table.letGo();
        table.compare(any -> false, changed -> {});
        return current;
    }

    /**
     * Lets later encodings write only the edits of the large objects that were {@linkplain #know registered}. If
     * journal records were read, the next checkpoint file must be full.
     */
    public void resumeEdits(ObjectTable table) {
        table.histories().resume(stored);
    }

    /** Returns the object with a number, and creates it if necessary; null if the number is not stored. */
    public @Nullable Object find(long number) {
        return made(number) == null && slots.find(number) >= 0 ? read(number) : made(number);
    }

    /** Returns the object with a number if it has been created, otherwise null. */
    public @Nullable Object made(long number) {
        int slot = slots.find(number);
        return slot < 0 || slots.objects[slot] instanceof UnknownObject ? null : slots.objects[slot];
    }

    /** Returns whether application code has not yet seen an object, other than in {@code hashCode} or comparisons. */
    boolean isNew(int slot) {
        return underWay.get(slot) && !settled.get(slot) && !owners.get(slot);
    }

    StateOwners owners() {
        return types.owners();
    }

    StateTypes types() {
        return types;
    }

    Map<ConstructorValues.Name, Object> constructed() {
        return constructed;
    }

    private boolean canResolve(ByteInput in) {
        return ConstructorValues.resolve(
                        new ConstructorValues.Name(in.text(), in.text(), in.signedInt()), types, constructed)
                != null;
    }

    /** Returns the class to read a value as. In a removed field, an unreadable value is preserved as stored bytes. */
    StoredClass readAs(StoredClass type, ByteInput in) {
        return lenient && unknown.containsValue(type, in) ? type.opaque() : type;
    }

    private StoredClass typeOf(int slot) {
        return opaque.get(slot) ? stored.typeOf(slot).opaque() : stored.typeOf(slot);
    }

    void outdated() {
        converted = true;
    }

    /** Runs an action once all objects in final fields are paired with saved ones. */
    void afterFinals(Runnable action) {
        afterFinals.add(action);
    }

    /** Returns whether a saved object takes the place of the one in a final field, instead of filling it. */
    boolean isReplaced(long number) {
        return assigned.isReplaced(stored.slot(number));
    }

    boolean isInFinalCycle(int slot) {
        BitSet seen = new BitSet();
        Deque<Integer> ahead = new ArrayDeque<>(List.of(slot));
        for (Integer next = ahead.poll(); next != null; next = ahead.poll()) {
            stored.scan().made(stored.typeOf(next), stored.input(next), number -> {
                int to = stored.slot(number);
                if (slots.objects[to] == null && !seen.get(to)) {
                    seen.set(to);
                    ahead.add(to);
                }
            });
        }
        return seen.get(slot);
    }

    StoredGraph stored() {
        return stored;
    }

    DeferredContents late() {
        return late;
    }

    StateReader reader() {
        return reader;
    }

    /**
     * Returns the serializer to read an object with. A library object is read the way it was stored, regardless of how
     * its class is currently saved.
     */
    private Serializer formNow(int slot, Object made) {
        if (made instanceof UnknownObject unknown) {
            return unknown.serializer;
        }
        Serializer today = GeneratedSubclassSerializer.ofThere(made);
        if (today instanceof FormSerializer
                || today instanceof FieldsSerializer
                || Form.of(stored.typeOf(slot).descriptor) != null) {
            Serializer saved = stored.typeOf(slot).serializer(types);
            return saved.type() == made.getClass() || (slots.objects[slot] == made && !given.get(slot)) ? saved : today;
        }
        return today;
    }

    /** Sets whether the next values belong to a removed field, and returns the previous setting. */
    boolean lenient(boolean now) {
        boolean before = lenient;
        lenient = now;
        return before;
    }

    /** Returns the serializer of a stored class. A missing class is accepted only in a removed field. */
    Serializer serializer(StoredClass type) {
        Serializer serializer = type.serializer(types);
        if (serializer instanceof UnknownSerializer && !lenient) {
            throw types.unknown(type.descriptor.name());
        }
        return serializer;
    }

    /**
     * Like {@link #object}, for the value of a field. Within {@link #loadWithoutEager}, returns null instead of
     * creating an eager object; the field is then assigned later.
     */
    @Nullable
    Object referred(long number) {
        return withoutEager == depth && eager.isMadeWith(stored.slot(number)) ? null : object(number);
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
        if (depth > MAX_DEPTH / 2) {
            FinalFields.deepestFirst(
                    stored, slot, each -> slots.objects[each] == null && !underWay.get(each), this::make);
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
        if (underWay.get(slot)) {
            throw new StateReadException("The saved state has an object of the class " + type.descriptor.name()
                    + " in a reference cycle that cannot be rebuilt: it consists of final fields, components of"
                    + " records, or elements of Set.of and keys of Map.of. Make one of the fields not final, or"
                    + " use a HashSet or HashMap.");
        }
        underWay.set(slot);
        if (lenient) {
            lenientSlots.set(slot);
        }
        Serializer serializer = serializer(type);
        if (serializer instanceof SaveableSerializer saveable
                && saveable.owns()
                && types.owners() != StateOwners.NONE) {
            return owner(slot, type, serializer.type());
        }
        StateReader.Place place = reader.leave();
        reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], slot);
        depth++;
        reader.begin(type);
        Object made = serializer.make(reader);
        slots.objects[slot] = made;
        if (!reader.isMapped()) {
            slots.places[slot] = reader.at;
        }
        depth--;
        reader.goBack(place);
        order.add(slot);
        return made;
    }

    /** Resolves an embedded copy of a durable object to the live object, using the key stored in the copy. */
    private Object owner(int slot, StoredClass type, Class<?> declared) {
        String name = OwnerSerializer.keyField(declared);
        Object key = null;
        StateReader.Place place = reader.leave();
        reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], -1);
        for (Shape.Field each : type.fields()) {
            if (each.name().equals(name)) {
                key = reader.boxed(each.letter());
                break;
            }
            stored.scan().skip(each.letter(), reader, null);
        }
        reader.goBack(place);
        Object owner = types.owners()
                .find(
                        declared,
                        key == null ? null : key instanceof Enum<?> constant ? constant.name() : key.toString());
        refill(slots.number(slot), owner);
        return owner;
    }

    void constructing(int slot, Object object) {
        if (slot >= 0) {
            slots.objects[slot] = object;
        }
    }

    private void finish() {
        while (!afterFinals.isEmpty()) {
            afterFinals.remove(afterFinals.size() - 1).run();
        }
        drain();
        late.fillAll();
        late.settle(given, collapsed::add);
        converted |= libraryTables.rehash(collapsed::add);
        copies.forEach(CopiedComponent::complete);
        copies.clear();
        eager.forEachBroken(given, collapsed::add);
        List<Object> recovered = new ArrayList<>();
        for (int i = 0; i < slots.count(); i++) {
            Object made = slots.objects[i];
            if ((made instanceof Saveable || made instanceof Record) && !owners.get(i) && !settled.get(i)) {
                settled.set(i);
                Settling settling = Settling.of(made.getClass());
                converted |= settling.convert(made, given.get(i));
                if (notifies && made != root && settling.asks()) {
                    recovered.add(made);
                }
            }
        }
        recovered.forEach(Settling::recovered);
    }

    /** Loads the fields and contents of the objects created so far. */
    void drain() {
        order.drain();
    }

    /** Completes the objects that an eager object's constructor is about to use. Does nothing for other objects. */
    void finishPartsOf(int slot) {
        if (slot >= 0 && eager.has(slot)) {
            boolean wasLenient = lenient;
            order.finishPartsOf(slot);
            lenient = wasLenient;
        }
    }

    /**
     * Notes that a record's constructor has copied or transformed its components.
     *
     * @return true if this was not known before, in which case the components may have been incomplete
     */
    boolean foundEager(int slot) {
        if (slot < 0 || eager.parts(slot).isEmpty()) {
            return false;
        }
        converted = true; // The copies are not in any checkpoint.
        if (eager.has(slot)) {
            return false;
        }
        eager.add(stored.typeOf(slot));
        return true;
    }

    void copied(List<CopiedComponent> components) {
        copies.addAll(components);
    }

    /** Like {@link #load}, but leaves null in the fields that would require an eager object to be created. */
    void loadWithoutEager(int slot) {
        withoutEager = depth;
        load(slot);
        withoutEager = -1;
    }

    /** Loads the non-final fields and the contents of an object. */
    void load(int slot) {
        StoredClass type = typeOf(slot);
        Object made = Objects.requireNonNull(slots.objects[slot]);
        Serializer serializer = formNow(slot, made);
        StateReader.Place place = reader.leave();
        reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], -1);
        reader.begin(type);
        reader.passFinalFields();
        lenient = lenientSlots.get(slot);
        if (given.get(slot)) {
            serializer.reload(made, reader);
        } else {
            serializer.load(made, reader);
        }
        if (serializer instanceof FieldsSerializer) {
            libraryTables.add(made);
        }
        lenient = true;
        reader.keepUnknown(made);
        lenient = false;
        reader.passFields();
        int at = reader.at;
        reader.goBack(place);
        if (serializer instanceof EntriesSerializer) {
            reader.beginMap(slot, at);
        }
        if (type.descriptor.contents() != Contents.NONE && serializer.fillsLater()) {
            fill(slot, -1, at, 0);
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
        Serializer serializer = formNow(slot, made);
        List<Piece> more = stored.pieces(slot);
        int index = count;
        lenient = lenientSlots.get(slot);
        StateReader.Place place = reader.leave();
        for (int i = from; i < more.size(); i++) {
            Piece piece = i < 0 ? new Piece(ClassTable.MORE, slots.parts[slot], at, slots.ends[slot]) : more.get(i);
            reader.enter(stored.part(piece.part()), i == from ? at : piece.from(), piece.to(), -1);
            reader.begin(StoredClass.NONE);
            if (piece.kind() == ClassTable.MORE) {
                index = fill(slot, made, serializer, index);
            } else if (!reader.mustWaitForChanges(stored.typeOf(slot).descriptor)) {
                serializer.change(made, reader);
            }
            int reached = reader.at;
            boolean waits = reader.takeWaiting();
            reader.goBack(place);
            if (waits) {
                late.add(slot, i, reached, index);
                break;
            }
        }
        lenient = false;
    }

    /**
     * Like {@link #fill(int, int, int, int)}, but returns false if the application's {@code hashCode} or comparator
     * throws, because it may depend on objects that are loaded later.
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
        formNow(slot, made).clear(made);
        ByteInput in = stored.input(slot);
        in.at = slots.starts[slot];
        stored.scan().fields(stored.typeOf(slot).descriptor, in, null);
        return in.at;
    }

    private int fill(int slot, Object made, Serializer serializer, int index) {
        int before = serializer instanceof FormSerializer ? -1 : keys(made);
        int reached = serializer.fill(made, reader, index);
        if (before >= 0 && keys(made) - before < reached - index) {
            late.collapsed(slot);
        }
        return reached;
    }

    /** Returns the size of a map or set; -1 for other objects. */
    private static int keys(Object made) {
        return made instanceof Map<?, ?> map ? map.size() : made instanceof Set<?> set ? set.size() : -1;
    }

    /** Binds a number to an empty object, unless the number is already bound. Returns the bound object. */
    Object into(long number, Object empty) {
        Object there = slots.objects[stored.slot(number)];
        if (there != null) {
            return there;
        }
        refill(number, empty);
        return empty;
    }

    /**
     * Returns whether the object in a final field receives its saved data. A container's bean receives its data only if
     * the root holds the bean; the bean then remains part of the state, because the next checkpoint would otherwise
     * discard that data.
     */
    boolean claim(int holder, @Nullable Object there) {
        if (there instanceof Saveable && SaveableSerializer.isInjected(there) && slots.objects[holder] == root) {
            Host.keepAsState(there);
        }
        return !SaveableSerializer.isInjected(there);
    }

    /** Binds a number to the object in a final field, and restores the saved state into that object. */
    void refill(long number, @Nullable Object there) {
        int slot = stored.slot(number);
        StoredClass type = stored.typeOf(slot);
        if (there == null) {
            throw new StateReadException("A final field is null, and the saved state has a " + type.descriptor.name()
                    + " for it. Make the field not final, or let the constructor set it.");
        }
        if (there != root && SaveableSerializer.isOwner(there)) {
            owners.set(slot);
            if (!types.owners().takesOver(there)) {
                slots.objects[slot] = there;
                return;
            }
        }
        Serializer serializer = formNow(slot, there);
        if (slots.objects[slot] == there) {
            return;
        }
        FinalFields.checkStillWoven(serializer, type.descriptor);
        if (Form.of(serializer.descriptor()) == Form.IMMUTABLE && FixedParts.isFixed(type.descriptor)) {
            if (fixed.leadsToChange(number)) {
                fixed.refill(slot, there);
            }
            return;
        }
        if (!serializer.fillsLater()) {
            refillFixed(slot, there, serializer);
            return;
        }
        Serializer saved = serializer(type);
        if (saved instanceof LegacySerializer) {
            return; // The earlier version stored this type as immutable, so there is nothing to restore.
        }
        FinalFields.check(
                there,
                slots.objects[slot],
                type.descriptor,
                saved instanceof SaveableSerializer ? saved : null,
                serializer);
        slots.objects[slot] = there;
        given.set(slot);
        underWay.set(slot);
        serializer.clear(there);
        StateReader.Place place = reader.leave();
        reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], slot);
        reader.begin(type);
        if (serializer instanceof SaveableSerializer) {
            assigned.assign(there, serializer, slot, reader);
            differing.addAll(FinalFields.differing(there, type, reader, this));
        }
        serializer.refill(there, reader);
        if (!reader.isMapped()) {
            slots.places[slot] = reader.at;
        }
        reader.goBack(place);
        order.add(slot);
        if (serializer instanceof BuiltIn && FixedParts.isFixed(type.descriptor)) {
            fixed.refill(slot, there);
        }
    }

    /** Keeps an immutable object as the constructor created it, but restores the mutable objects that it holds. */
    private void refillFixed(int slot, Object there, Serializer today) {
        StoredClass type = stored.typeOf(slot);
        String name = type.descriptor.name();
        if (name.equals(ImmutableCollectionSerializers.AS_LIST)) {
            if (name.equals(today.descriptor().name()) && slots.objects[slot] == null) {
                slots.objects[slot] = there;
                afterFinals.add(() -> replaceElements(slot, there));
            }
        } else if (FixedParts.isFixed(type.descriptor) && fixed.leadsToChange(slots.number(slot))) {
            boolean isAlike = today instanceof ImmutableCollectionSerializers
                    ? today.descriptor().contents() == type.descriptor.contents()
                    : today == type.serializer(types);
            if (isAlike) {
                fixed.refill(slot, there);
            }
        }
    }

    @SuppressWarnings("unchecked") // The elements were saved from the list in this field.
    private void replaceElements(int slot, Object there) {
        List<Object> list = (List<Object>) there;
        StateReader.Place place = reader.leave();
        reader.enter(stored.part(slots.parts[slot]), slots.places[slot], slots.ends[slot], -1);
        reader.begin(StoredClass.NONE);
        List<Object> saved = ImmutableCollectionSerializers.takeAll(reader);
        reader.goBack(place);
        if (saved.size() == list.size()) {
            Collections.copy(list, saved);
        } else {
            differing.add("a list of Arrays.asList");
            converted = true; // The current elements are not in any checkpoint.
        }
    }
}
