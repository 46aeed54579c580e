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
 * Makes objects from the records of a {@link GraphEncoding} and of those that build on it. First it is given all records, the oldest
 * first, then it is asked for the roots. For one thread.
 *
 * <p>An object is made when it is first referred to, by its class's code, which takes the final fields; its other fields and its contents are
 * read later, in a {@link LoadOrder}. What asks its elements for their hash or order gets them last, in {@link DeferredContents}.
 *
 * @hidden Internal; not part of the API.
 */
public final class GraphDecoding {
    /** How deep final fields may lead before what they refer to is made the other way round. */
    static final int DEEPEST = 200;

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

    /** The comparators and clocks that the constructor of the root has set. */
    private Map<ConstructorValues.Name, Object> constructed = Map.of();

    /** What is done when all final fields are known. */
    private final List<Runnable> afterFinals = new ArrayList<>(0);

    private final BitSet underWay = new BitSet();

    /** Which objects were made by their own constructors. */
    private final BitSet given = new BitSet();

    private final EagerObjects eager = new EagerObjects(stored);
    private final LoadOrder order = new LoadOrder(this, stored, eager, underWay);

    /** At which depth fields are read without eager objects; -1 for none. */
    private int withoutEager = -1;

    private int depth;

    /** Whether what is read is for a field that is not there any more, and of which objects that is true. */
    private boolean lenient;

    /** Those that have all that they had. */
    private final BitSet settled = new BitSet();

    /** Whether elements of collections have other types than they had. */
    private boolean converted;

    /** What was asked for; null if it was not there. */
    private @Nullable Object root;

    /** Which objects have a state of their own, and were saved with this one by an earlier version. */
    private final BitSet owners = new BitSet();

    private final BitSet lenientSlots = new BitSet();

    /** Whether objects are notified that they were recovered. */
    private boolean notifies = true;
    /** The objects that are kept as they are stored, although their class is known. */
    private final BitSet opaque = new BitSet(0);

    private final UnknownParts unknown;

    /** Creates one that may make objects of some classes. */
    public GraphDecoding(StateTypes types) {
        this.types = types;
        this.unknown = new UnknownParts(stored, types, this::canResolve);
    }

    /**
     * Takes a record. Keeps the bytes.
     *
     * @param type as {@link RecordSink} has it
     * @throws StateReadException if it is damaged
     */
    public void record(int type, byte[] bytes) {
        stored.record(type, bytes);
        eager.clear();
    }

    /**
     * Makes an object, with all it refers to.
     *
     * @throws StateReadException if it cannot be made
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
     * Fills an object that its own constructor made, and what its final fields refer to.
     *
     * @throws StateReadException if it cannot be filled; it may have a part of its contents then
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
     * @param live stands for the object in references to it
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
                lenient = true; // It may be a field that the class has no more.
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

    /** The arguments of a call, which stand before the objects that they refer to. */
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

    /** Reads a value of the platform, which refers to nothing. */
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

    /** The final fields, each as {@code Class.field}, to which a constructor has given other values than were saved. */
    public List<String> differingFinalFields() {
        return differing.stream().distinct().toList();
    }

    /** The kinds of maps and sets that have fewer entries than were saved, since some of their keys are equal now. */
    public Set<String> collapsed() {
        return collapsed;
    }

    /** The saved fields that no field of today takes, each as {@code Class.field}, of the classes that were met. */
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
     * Notes the numbers of all that was made, and of the classes, so that the next encoding builds upon them. If not every class is described as it is
     * today, notes only that the numbers are taken: the next checkpoint has to be a full one then, since the bytes of equal keys may differ before and
     * after the change.
     *
     * @return whether the next encoding may build upon what was read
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
     * Lets the next encodings write the changes of the large objects that the table {@linkplain #know knows}. If
     * records of the log were read, the next file has to be a full one.
     */
    public void resumeEdits(ObjectTable table) {
        table.histories().resume(stored);
    }

    /** The object with a number, which is made if nothing that was made refers to it; null if there is none. */
    public @Nullable Object find(long number) {
        return made(number) == null && slots.find(number) >= 0 ? read(number) : made(number);
    }

    /** The object with a number, if it was made; else null. */
    public @Nullable Object made(long number) {
        int slot = slots.find(number);
        return slot < 0 || slots.objects[slot] instanceof UnknownObject ? null : slots.objects[slot];
    }

    /** Whether no code of the program has had an object yet, but to ask for its hash or order. */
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

    /** Returns the class by which a value is read: behind a removed field, one that keeps it as it is stored if need be. */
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

    /** A library object is read the way it was stored, whichever way its class is saved today. */
    private Serializer formNow(int slot, Object made) {
        if (made instanceof UnknownObject unknown) {
            return unknown.serializer;
        }
        Serializer today = MadeSerializer.ofThere(made);
        if (today instanceof FormSerializer
                || today instanceof FieldsSerializer
                || Form.of(stored.typeOf(slot).descriptor) != null) {
            Serializer saved = stored.typeOf(slot).serializer(types);
            return saved.type() == made.getClass() || (slots.objects[slot] == made && !given.get(slot)) ? saved : today;
        }
        return today;
    }

    /** Says whether what is read next is for a field that is not there any more; returns what was said before. */
    boolean lenient(boolean now) {
        boolean before = lenient;
        lenient = now;
        return before;
    }

    /** How objects of a class are made; in a field of today only those of classes that are there. */
    Serializer serializer(StoredClass type) {
        Serializer serializer = type.serializer(types);
        if (serializer instanceof UnknownSerializer && !lenient) {
            throw types.unknown(type.descriptor.name());
        }
        return serializer;
    }

    /** As {@link #object}, for a field; null for what that is to get later. */
    @Nullable
    Object referred(long number) {
        return withoutEager == depth && eager.isMadeWith(stored.slot(number)) ? null : object(number);
    }

    /** The object with a number, made if need be; it may not have its contents yet. */
    Object object(long number) {
        int slot = stored.slot(number);
        Object made = slots.objects[slot];
        if (made != null) {
            if (made instanceof UnknownObject && !lenient) {
                throw types.unknown(stored.typeOf(slot).descriptor.name());
            }
            return made;
        }
        if (depth > DEEPEST / 2) {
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

    /** The object itself in the place of a copy of its state, by the key in that. */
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

    /** Reads the fields and contents of what was made. */
    void drain() {
        order.drain();
    }

    /** The object of a slot is being made, and is about to use its parts if it is eager. */
    void finishPartsOf(int slot) {
        if (slot >= 0 && eager.has(slot)) {
            boolean wasLenient = lenient;
            order.finishPartsOf(slot);
            lenient = wasLenient;
        }
    }

    /**
     * The constructor of a record has not just kept its components.
     *
     * @return whether that is news, so that they may not have been whole
     */
    boolean foundEager(int slot) {
        if (slot < 0 || eager.parts(slot).isEmpty()) {
            return false;
        }
        converted = true; // No checkpoint has the copies.
        if (eager.has(slot)) {
            return false;
        }
        eager.add(stored.typeOf(slot));
        return true;
    }

    void copied(List<CopiedComponent> components) {
        copies.addAll(components);
    }

    /** As {@link #load}, but leaves null in fields for which an eager object would have to be made. */
    void loadWithoutEager(int slot) {
        withoutEager = depth;
        load(slot);
        withoutEager = -1;
    }

    /** Gives an object its other fields, and its contents. */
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
        if (type.descriptor.contents() != Contents.NONE && serializer.fillsLater()) {
            fill(slot, -1, at, 0);
        }
    }

    /**
     * Fills an object from where it was left.
     *
     * @param from which piece of its contents to go on with; -1 for the record itself
     * @param at where in the piece
     * @param count how many elements it has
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
            } else if (late.isNow()) {
                serializer.change(made, reader);
            } else {
                reader.waitHere();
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

    /** As {@link #fill(int, int, int, int)}; false if a hash or a comparator of the program throws, which may miss what comes later. */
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

    /** Empties an object; gives the place where its contents begin. */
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

    /** -1 for what has none. */
    private static int keys(Object made) {
        return made instanceof Map<?, ?> map ? map.size() : made instanceof Set<?> set ? set.size() : -1;
    }

    /** Takes an empty object as the one with a number, if there is none yet; gives the one that there is. */
    Object into(long number, Object empty) {
        Object there = slots.objects[stored.slot(number)];
        if (there != null) {
            return there;
        }
        refill(number, empty);
        return empty;
    }

    /**
     * Returns whether the object in a final field receives its saved data. A container's bean does only if the root
     * holds it; it then remains state, because the next checkpoint would otherwise discard that data.
     */
    boolean claim(int holder, @Nullable Object there) {
        if (there instanceof Saveable && SaveableSerializer.isInjected(there) && slots.objects[holder] == root) {
            Host.keepAsState(there);
        }
        return !SaveableSerializer.isInjected(there);
    }

    /** Takes what a final field refers to as the object with a number. */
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
        if (saved instanceof Former) {
            return; // Nor what could not be changed when it was written.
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

    /** What cannot be changed stays what the constructor made it; but not what it holds. */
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

    @SuppressWarnings("unchecked") // They were in a list of this field.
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
            converted = true; // No checkpoint has what it holds.
        }
    }
}
