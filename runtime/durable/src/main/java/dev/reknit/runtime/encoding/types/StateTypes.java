package dev.reknit.runtime.encoding.types;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.encoding.jdk.LegacySerializer;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.fields.Ephemerals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The allowlist of classes that recovery may instantiate: the classes given by name, JDK values and collections,
 * classes with a {@link StateCodec}, and optionally all records, enums and woven classes of the application. No other
 * class is instantiated, whatever the stored bytes name. Thread-safe.
 *
 * <p>The list starts with the given classes and the declared types of their fields, and grows on demand: {@link #named}
 * <i>admits</i> a further class if one of three rules allows it: for the application's classes, for library classes, or
 * for classes that the agent has woven later. Admitting a class also admits the declared types of its fields. {@link
 * #find} is the entry point for reading. Writers ask it too, so that they reject an object which could not be
 * recovered.
 *
 * <p>{@link #ofDurable} builds the list for a durable class, and {@link #with} derives the instance for one of its
 * objects. These instances share the admitted classes, but each has its own {@link #owners}.
 *
 * <p>A comparator may be {@linkplain ConstructorValues saved by the name of its field}, and is then recoverable only if
 * the constructor of the durable object sets it. So the instance of an object also lists those comparators, and writers
 * ask {@link #mayHaveConstructed}. Each is represented by a <i>token</i>, an object that stands for its identity
 * without keeping it alive.
 *
 * @hidden Internal; not part of the API.
 */
public final class StateTypes {
    /** The classes that are allowed so far, by their current, stored and former names. */
    private final Map<String, Class<?>> byName;

    /** The same classes, including any whose name another class has as its stored name. */
    private final Set<Class<?>> allowedClasses;

    private final @Nullable ClassLoader loader;

    /**
     * Resolves references to other durable objects. Any value but {@link StateOwners#NONE} also allows all records,
     * enums and woven classes of the application.
     */
    private final StateOwners owners;

    private final RenamedClasses renamed;

    /** Null unless the loader sees a line of {@code reknit/constants}. */
    private final @Nullable DeclaredConstants constants;

    /** The classes that were given by name. */
    private final List<Class<?>> declared;

    /** The class of the durable object; null if there is none. */
    private final @Nullable Class<?> root;

    /**
     * Set by {@link ConstructorValues} once any constructor has named a comparator. It is declared here, so that other
     * programs never load the classes for such names.
     */
    static volatile boolean hasNamedComparators;

    /** The tokens of the comparators that the durable object's constructor has set; null if they are not known. */
    private volatile @Nullable Map<ConstructorValues.Name, Object> comparatorTokens;

    private StateTypes(
            @Nullable ClassLoader loader,
            StateOwners owners,
            List<Class<?>> declared,
            Map<String, Class<?>> byName,
            Set<Class<?>> allowedClasses,
            @Nullable Class<?> root,
            RenamedClasses renamed,
            @Nullable DeclaredConstants constants) {
        this.constants = constants;
        this.renamed = renamed;
        this.root = root;
        this.byName = byName;
        this.allowedClasses = allowedClasses;
        this.declared = declared;
        this.loader = loader;
        this.owners = owners;
    }

    /**
     * Allows the named classes, and those reachable through the declared types of their fields.
     *
     * @param loader loads the classes; woven classes and enums among them are initialized
     * @param names binary names; a missing class is skipped
     */
    public static StateTypes of(@Nullable ClassLoader loader, Collection<String> names) {
        return of(loader, names, StateOwners.NONE);
    }

    /**
     * Like {@link #of(ClassLoader, Collection)}, and also allows all records, enums and woven classes of the
     * application.
     *
     * @param owners resolves references to other durable objects
     */
    public static StateTypes of(@Nullable ClassLoader loader, Collection<String> names, StateOwners owners) {
        List<Class<?>> given = new ArrayList<>();
        List<Class<?>> holders = new ArrayList<>();
        for (String each : names) {
            try {
                if (each.startsWith(ConstantSerializer.HOLDER_PREFIX)) {
                    holders.add(Class.forName(each.substring(1), false, loader));
                } else if (!each.startsWith(RenamedClasses.PREFIX)) {
                    given.add(Class.forName(each, false, loader));
                }
            } catch (ClassNotFoundException | LinkageError e) {
                continue; // The missing class is reported if the state has an object of it.
            }
        }
        Set<String> constants = loader == null ? Set.of() : Ephemerals.names(loader, SourceProbe.CONSTANTS);
        StateTypes types = new StateTypes(
                loader,
                owners,
                List.copyOf(given),
                new ConcurrentHashMap<>(),
                ConcurrentHashMap.newKeySet(),
                null,
                new RenamedClasses(loader, names),
                loader == null || constants.isEmpty() ? null : new DeclaredConstants(loader, constants));
        DeclaredTypes.from(given).forEach(types::add);
        given.forEach(types::add);
        for (Class<?> each : holders) {
            ConstantSerializer.addHolder(each, types);
        }
        return types;
    }

    /**
     * Returns an allowlist with the same classes for the state of another object, without resolving the classes again.
     */
    public StateTypes with(StateOwners otherOwners) {
        return new StateTypes(loader, otherOwners, declared, byName, allowedClasses, root, renamed, constants);
    }

    /**
     * Returns the allowlist for the state of a durable class: the named classes, and the classes that are reachable
     * through their fields.
     */
    public static StateTypes ofDurable(Class<?> root, Collection<String> names) {
        StateTypes types = of(root.getClassLoader(), names);
        return new StateTypes(
                types.loader,
                types.owners,
                types.declared,
                types.byName,
                types.allowedClasses,
                root,
                types.renamed,
                types.constants);
    }

    public StateOwners owners() {
        return owners;
    }

    /** Returns the constants that are saved by name; null if none is declared. */
    public @Nullable DeclaredConstants constants() {
        return constants;
    }

    /** Returns the allowed classes, in the order of their names. */
    public List<Class<?>> classes() {
        return byName.values().stream()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    /** Returns the woven classes that are allowed so far, with their woven superclasses. */
    public List<Class<?>> wovenClasses() {
        return byName.values().stream()
                .flatMap(each -> FieldsSerializer.levels(each).stream())
                .filter(Saveable.class::isAssignableFrom)
                .distinct()
                .toList();
    }

    // ---- finding the serializer of a stored class

    /**
     * Returns the serializer of a stored class; null if the class no longer exists or is not allowed. Codecs and
     * built-in types are found by their stored names. Any other class must be {@linkplain #named allowed}. A library
     * class is read in the format in which it was stored, even if it would be written differently now.
     */
    public @Nullable Serializer find(Descriptor descriptor) {
        String name = descriptor.name();
        Serializer registered = descriptor.kind() == Kind.CODEC ? Codecs.named(name) : builtIn(descriptor);
        if (registered != null) {
            // An earlier release may have stored a built-in type with other fields.
            Serializer legacy =
                    registered.shapes().equals(descriptor.levels()) ? null : LegacySerializer.of(descriptor);
            return legacy != null ? legacy : requireSameKind(registered, descriptor);
        }
        Class<?> type = name.endsWith("[]") ? arrayClass(name) : named(name);
        if (type == null) {
            return LibraryEntrySerializer.ofRemoved(name);
        }
        // Only a reference was stored: the name of a constant, or the key of another durable object.
        if (descriptor.kind() == Kind.NAMED) {
            return ConstantSerializer.isOf(descriptor)
                    ? ConstantSerializer.of(type).reading(descriptor.constants())
                    : OwnerSerializer.of(type);
        }
        return requireSameKind(inStoredFormat(type, descriptor), descriptor);
    }

    private static @Nullable Serializer builtIn(Descriptor descriptor) {
        String name = descriptor.name();
        if (name.equals(Descriptor.CONSTRUCTOR_VALUE)) {
            return ConstructorValues.serializerOf(descriptor);
        }
        if (name.equals(Descriptor.DECLARED_CONSTANT)) {
            return DeclaredConstants.SERIALIZER;
        }
        return name.equals(Object.class.getName()) ? SaveableLock.SERIALIZER : BuiltIns.named(name);
    }

    private @Nullable Class<?> arrayClass(String name) {
        String component = name.substring(0, name.length() - 2);
        if (component.endsWith("[]")) {
            Class<?> inner = arrayClass(component);
            return inner == null ? null : inner.arrayType();
        }
        // Each primitive type has a kind of contents, so this loop tries all of them.
        for (Contents each : Contents.ALL) {
            Class<?> primitive = Serializers.primitive(each.letter);
            if (primitive != null && primitive.getName().equals(component)) {
                return primitive.arrayType();
            }
        }
        Class<?> known = named(component);
        if (known == null) {
            known = loadJdkClass(component);
        }
        return known == null ? null : known.arrayType();
    }

    /**
     * Returns the serializer of an allowed class. An unwoven class may have been stored field by field or through its
     * serialized form, and is read that way even if it has a codec or is woven now.
     */
    private static Serializer inStoredFormat(Class<?> type, Descriptor stored) {
        Serializer current = Serializers.of(type);
        boolean wasSavedWithoutCodec = current instanceof CodecSerializer && stored.kind() != Kind.CODEC;
        if (wasSavedWithoutCodec && (CapturableTypes.hasLibraryState(type) || Serializers.isCollectionSubclass(type))) {
            current = LibraryTypes.serializer(type);
        }
        // A class may have been saved through its serialized form before it was woven.
        boolean hasLibraryFormat = current instanceof FormSerializer
                || current instanceof FieldsSerializer
                || (current instanceof SaveableSerializer && Form.of(stored) != null);
        return hasLibraryFormat ? LibraryTypes.stored(current, stored) : current;
    }

    /**
     * Returns the serializer, or throws if its class has become another kind of type, such as an enum. A record may
     * change between inline and numbered, and a class may become a record. A refused serializer has no real kind, and
     * reports its own reason when it is used.
     */
    private static Serializer requireSameKind(Serializer serializer, Descriptor stored) {
        Descriptor now = serializer.descriptor();
        boolean same = now.kind() == stored.kind()
                || serializer instanceof RefusedSerializer
                || (isRecordKind(now.kind()) && isRecordKind(stored.kind()))
                || (serializer.type().isRecord() && isRecordKind(now.kind()) && stored.kind() == Kind.OBJECT);
        if (!same || now.contents() != stored.contents()) {
            throw new StateReadException("The saved state has " + stored.name() + " as " + stored.kind() + " with "
                    + stored.contents() + "; the class is " + now.kind() + " with " + now.contents()
                    + " now. Restore the former class, and give the new class another name.");
        }
        return serializer;
    }

    /** Returns whether a kind can be that of a record, which is either numbered or an inline value. */
    private static boolean isRecordKind(Kind kind) {
        return kind == Kind.RECORD || kind == Kind.VALUE;
    }

    // ---- finding a class by name, and admitting it

    /**
     * Returns the allowed class with a name or a former name; null if there is none. A name that is not listed yet is
     * tried as a JDK enum, as a class of the application, as one of a library, as one that the agent has woven later,
     * and finally as the former name of a renamed class.
     */
    public @Nullable Class<?> named(String name) {
        Class<?> known = byName.get(name);
        if (known != null) {
            return known;
        }
        Class<?> jdkClass = loadJdkClass(name);
        if (jdkClass != null && jdkClass.isEnum()) {
            return jdkClass;
        }
        Class<?> admitted = admitByAnyRule(name);
        if (admitted != null) {
            return admitted;
        }
        String successor = renamed.successor(name);
        return successor == null ? null : named(successor);
    }

    private @Nullable Class<?> admitByAnyRule(String name) {
        Class<?> type = admitApplicationClass(name);
        if (type == null) {
            type = admitLibraryClass(name);
        }
        return type != null ? type : admitLateWovenClass(name);
    }

    /**
     * Loads a record, enum, woven class or subclass of a JDK collection, if all of those are allowed. A field declared
     * as {@code Object} or as a JDK interface may hold any of them. Instantiating one runs no application code except
     * canonical constructors and class initializers.
     */
    private @Nullable Class<?> admitApplicationClass(String name) {
        return allowsApplicationClasses() ? loadAndAdmitIf(name, StateTypes::isAllowedUndeclared) : null;
    }

    private boolean allowsApplicationClasses() {
        return owners != StateOwners.NONE;
    }

    private static boolean isAllowedUndeclared(Class<?> type) {
        return !isPlatform(type)
                && (type.isRecord()
                        || type.isEnum()
                        || Saveable.class.isAssignableFrom(type)
                        || Serializers.isCollectionSubclass(type));
    }

    /**
     * Admits the library classes of a store before any of them is needed, since the fields of one class may lead to
     * another. Admitting one class may allow another that was tried before, so this repeats until nothing is added.
     */
    public void admit(List<StoredClass> stored) {
        int before;
        do {
            before = byName.size();
            for (StoredClass each : stored) {
                Descriptor type = each.descriptor;
                boolean mayBeOfLibrary = type.kind() == Kind.OBJECT || Form.of(type) != null;
                if (mayBeOfLibrary && !byName.containsKey(type.name())) {
                    Class<?> _ = admitLibraryClass(type.name());
                }
            }
        } while (byName.size() != before);
    }

    private @Nullable Class<?> admitLibraryClass(String name) {
        return name.startsWith("java.") ? null : loadAndAdmitIf(name, this::isAllowedLibrary);
    }

    /**
     * Returns whether a library class is allowed. Known data types are allowed, as are the subtypes of the library
     * types that fields declare, and the classes in the packages of those types.
     */
    private boolean isAllowedLibrary(Class<?> type) {
        if (!CapturableTypes.hasLibraryState(type)) {
            return false;
        }
        return LibraryTypes.isKnown(type) || byName.values().stream().anyMatch(each -> isAllowedThrough(type, each));
    }

    /** Returns whether a class is a subtype of an allowed class, or shares the package of an allowed library class. */
    private static boolean isAllowedThrough(Class<?> type, Class<?> allowed) {
        return allowed.isAssignableFrom(type)
                || (CapturableTypes.isLibrary(allowed) && isOrExtendsClassBeside(type, allowed));
    }

    /** Returns whether a class, or one of its superclasses, is in the package of another class. */
    private static boolean isOrExtendsClassBeside(Class<?> type, Class<?> other) {
        return FieldsSerializer.levels(type).stream()
                .anyMatch(each -> each.getPackageName().equals(other.getPackageName()));
    }

    /** Admits a class that the agent has woven after the durable class; null if it is not allowed. */
    private @Nullable Class<?> admitLateWovenClass(String name) {
        Set<String> allowed = byName.values().stream().map(Class::getName).collect(Collectors.toSet());
        Class<?> type = LaterClasses.find(loader, name, allowed);
        if (type == null || !isSubtypeOfAllowed(type) || Serializers.of(type) instanceof RefusedSerializer) {
            return null;
        }
        DeclaredTypes.from(List.of(type)).forEach(this::add);
        return byName.get(name);
    }

    /** Returns whether a loaded class is, extends or implements an allowed class. */
    public boolean isSubtypeOfAllowed(Class<?> type) {
        for (Class<?> each : AssignableTypes.of(type)) {
            if (allowedClasses.contains(each)) {
                return true;
            }
        }
        return false;
    }

    /** Loads a class, and admits it with the classes that it declares, if it is allowed and can be saved. */
    private @Nullable Class<?> loadAndAdmitIf(String name, Predicate<Class<?>> allowed) {
        try {
            Class<?> type = loader == null ? null : Class.forName(name, false, loader);
            if (type == null || !allowed.test(type) || Serializers.of(type) instanceof RefusedSerializer) {
                return null;
            }
            DeclaredTypes.from(List.of(type)).forEach(this::add);
            return type;
        } catch (ClassNotFoundException | LinkageError gone) {
            return null;
        }
    }

    /** Allows a class under its current, stored and former names. */
    private void add(Class<?> type) {
        allowedClasses.add(type);
        byName.put(type.getName(), type);
        if (type.isInterface() || type.isAnnotation()) {
            return;
        }
        if (type.getSuperclass() != null && type.getSuperclass().isEnum()) {
            add(type.getSuperclass()); // The body of a constant must not take the stored name of its enum.
            return;
        }
        Serializer serializer = Serializers.of(type);
        if (!(serializer instanceof RefusedSerializer) && !serializer.shapes().isEmpty()) {
            // The last shape is that of the class itself; those before it are its superclasses.
            Shape shape = serializer.shapes().getLast();
            byName.put(shape.name(), type);
            shape.formerNames().forEach(former -> byName.putIfAbsent(former, type));
        }
    }

    /** Loads a JDK class. It is used only as an enum or as the element type of an array, both of which are harmless. */
    private static @Nullable Class<?> loadJdkClass(String name) {
        if (!name.startsWith("java.")) {
            return null;
        }
        try {
            return Class.forName(name, false, null);
        } catch (ClassNotFoundException e) {
            return null;
        }
    }

    /** Searches the jars and folders of the allowed classes for renamed ones. Slow, so it only precedes a failure. */
    public void searchRenamed() {
        if (root != null) {
            byName.values().forEach(renamed::searchBeside);
        }
    }

    // ---- classes that stored values name: in serialized forms, or as Class objects

    /**
     * Returns whether the serialized form of a library object may name a class, such as its proxy or a type of keys.
     *
     * @param host the class of that library object
     */
    public boolean isAllowedInForm(Class<?> type, Class<?> host) {
        if (type.isArray()) {
            return isAllowedInForm(type.getComponentType(), host);
        }
        // The second test accepts a class in the package of the host or its superclasses, such as its proxy.
        return isPlatform(type)
                || isOrExtendsClassBeside(host, type)
                || named(type.getName()) == type
                || isAllowedLibrary(type);
    }

    /** Loads a class that the serialized form of a library object names, without initializing it. */
    public Class<?> load(String name, Class<?> host) throws ClassNotFoundException {
        Class<?> known = byName.get(name);
        if (known != null) {
            return known;
        }
        String current = Objects.requireNonNullElse(renamed.successor(name), name);
        return Class.forName(current, false, loader != null ? loader : host.getClassLoader());
    }

    /** Loads the class that a saved {@link Class} object names, without initializing it. */
    Class<?> loadSaved(String name) {
        try {
            return load(name, Object.class);
        } catch (ClassNotFoundException | LinkageError gone) {
            Class<?> primitive = primitiveNamed(name); // Class.forName does not find primitive types.
            if (primitive != null) {
                return primitive;
            }
            throw new StateReadException(
                    "The saved state refers to the class " + name
                            + ", which no longer exists. Restore it; if a field declares its replacement, annotate that with @FormerNames(\""
                            + name + "\").",
                    gone);
        }
    }

    private static @Nullable Class<?> primitiveNamed(String name) {
        for (Class<?> each : List.of(
                boolean.class,
                byte.class,
                short.class,
                char.class,
                int.class,
                long.class,
                float.class,
                double.class,
                void.class)) {
            if (each.getName().equals(name)) {
                return each;
            }
        }
        return null;
    }

    // ---- failures

    /** Creates the failure for a saved object whose class {@link #find} does not return. */
    public StateReadException unknown(String name) {
        if (SourceProbe.IN_NATIVE_IMAGE && !NativeImage.isIndexed(name)) {
            return new StateReadException("The saved state has a " + name + ", " + NativeImage.reason(name)
                    + ". If the class was renamed or moved, give it @FormerNames instead.");
        }
        try {
            Class<?> type = Class.forName(name, false, loader);
            if (Ephemerals.includes(type)) {
                return OmittedFields.storedEphemeral(type);
            }
            if (allowsApplicationClasses()
                    && (UnwovenParts.isUnwovenAndUnsaveable(type)
                            || (root != null && UnwovenParts.isLeftOut(type, root)))) {
                return UnwovenParts.noLongerWoven(type);
            }
        } catch (ClassNotFoundException | LinkageError gone) {
            if (LibraryTypes.isKnown(name)) {
                return new StateReadException("The saved state has an object of the class " + name
                        + ", which this version of its library lacks. " + LibraryTypes.UPGRADE_REMEDY);
            }
        }
        return new StateReadException("The saved state has an object of the class " + name
                + ", which is not among the allowed classes of this state. If the class was renamed or moved, give"
                + " it @FormerNames(\"" + name
                + "\"); if it is not reachable by the declared types of fields, declare it. If a library has"
                + " dropped it, start with the former version, and move the values to a type of your own.");
    }

    /**
     * Checks that recovery has not encountered a class that should be woven but is not.
     *
     * @param failure the reason why the recovery of {@code root} failed; null if it succeeded
     * @throws StateReadException if there is such a class
     */
    public void checkWoven(Object root, @Nullable Throwable failure) {
        UnwovenParts.check(root, declared, failure);
    }

    // ---- the durable class, and the comparators of its constructor

    /** Returns whether a name is that of the durable class, or of one of its superclasses. */
    public boolean isRoot(String name) {
        return root != null
                && FieldsSerializer.levels(root).stream()
                        .anyMatch(each -> each.getName().equals(name));
    }

    /** Returns the durable class; null for values outside a durable object, such as those of a workflow. */
    public @Nullable Class<?> durableClass() {
        return root;
    }

    /** Returns whether the durable class sets {@link Checkpointed#initializeAddedFields}. */
    public boolean initializesAddedFields() {
        Checkpointed declared = root == null ? null : root.getAnnotation(Checkpointed.class);
        return declared != null && declared.initializeAddedFields();
    }

    /** Notes the comparators of the one durable object that uses this instance, before its recovery. */
    public void constructed(Object durable) {
        comparatorTokens = hasNamedComparators ? NamedValueFields.tokens(durable) : Map.of();
    }

    /** Returns whether the constructor has set the comparator with a token under a name; true if unknown. */
    public boolean mayHaveConstructed(ConstructorValues.Name name, Object token) {
        return comparatorTokens == null || constructedToken(name) == token;
    }

    /** Returns the token of the comparator to which the durable object's constructor has given a name, if any. */
    public @Nullable Object constructedToken(ConstructorValues.Name name) {
        Map<ConstructorValues.Name, Object> known = comparatorTokens;
        return known == null ? null : known.get(name);
    }

    // ---- queries that need no allowlist

    /** Returns whether a class belongs to the JDK. */
    public static boolean isPlatform(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    /** Returns the codec that saves a class; null if there is none. */
    public static @Nullable StateCodec<?> codecOf(Class<?> type) {
        return Codecs.of(type) instanceof CodecSerializer<?> serializer ? serializer.codec : null;
    }

    /** Returns the name of the class that declares a former name, according to the build; null if there is none. */
    public @Nullable String successor(String formerName) {
        return renamed.successor(formerName);
    }
}
