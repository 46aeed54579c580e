package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.LegacySerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.StateTypes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides whether the classes of a live graph allow a {@link GraphPatch}. They do not if an object may hold data that
 * is derived from other objects, which a patch would leave out of date. Such data comes from unsaved fields, an
 * {@code AfterRecovery} method, or the code of a library or codec.
 *
 * <p>Each class is examined once. The same pass collects {@link #withFields()} and {@link #declarations()}. Guarded by
 * the graph's lock.
 */
final class PatchClasses {
    private final ClassTable table;
    private final StateTypes types;
    private final Set<Class<?>> independent;
    private final List<StoredClass> all = new ArrayList<>();
    private final List<Class<?>> withFields = new ArrayList<>();
    private boolean allowPatches = true;
    private int declarations;

    /** @param independent the classes whose unsaved fields do not depend on the state */
    PatchClasses(ClassTable table, StateTypes types, Set<Class<?>> independent) {
        this.table = table;
        this.types = types;
        this.independent = independent;
    }

    /** Examines the classes that the table has gained since the last call. */
    void examineNew() {
        while (all.size() < table.size()) {
            add(new StoredClass(table.descriptor(DescriptorTable.FIRST + all.size())));
        }
    }

    /** Returns the classes in the order of their numbers. */
    List<StoredClass> all() {
        examineNew();
        return all;
    }

    /** Adds the classes that a record has described after {@link #all}. */
    void addNew(List<StoredClass> described) {
        if (described.size() > all.size()) {
            types.admit(described);
        }
        for (int i = all.size(); i < described.size(); i++) {
            // The class must get the same number here as in the process that wrote the record.
            allowPatches &= table.add(described.get(i).descriptor) == DescriptorTable.FIRST + i;
            add(described.get(i));
        }
    }

    /** Returns the classes that are saved field by field. */
    List<Class<?>> withFields() {
        examineNew();
        return withFields;
    }

    /** Returns whether the classes that have been examined so far allow patches. */
    boolean allowPatches() {
        return allowPatches;
    }

    /** Returns a hash of the names and generic types of all saved fields. */
    int declarations() {
        examineNew();
        return declarations;
    }

    private void add(StoredClass stored) {
        all.add(stored);
        Serializer serializer;
        try {
            serializer = ResolvedClass.of(stored).serializer(types);
        } catch (StateReadException incompatible) {
            allowPatches = false; // The state has no object of this class any more, or it could not have been loaded.
            return;
        }
        allowPatches &= ResolvedClass.of(stored).isCurrent()
                && stored.descriptor.kind() != Kind.CODEC
                && !(serializer instanceof FormSerializer
                        || serializer instanceof FieldsSerializer
                        || serializer instanceof LegacySerializer
                        || serializer instanceof UnknownSerializer);
        // Of a constant or another durable object, only a name is stored, and no fields.
        if (stored.descriptor.kind() != Kind.NAMED && AfterRecoveryStep.hasSavedFields(serializer.type())) {
            withFields.add(serializer.type());
            addFields(serializer);
        }
    }

    private void addFields(Serializer serializer) {
        Class<?> type = serializer.type();
        // Unsaved fields prevent patches, except in a durable class or an independent one.
        boolean mayHaveUnsaved = independent.contains(type)
                || (serializer instanceof SaveableSerializer woven && woven.isDurableClass());
        allowPatches &= !AfterRecoveryStep.of(type).hasCallbacks();
        for (Field field : AfterRecoveryStep.fieldsOf(type)) {
            if (AfterRecoveryStep.isSaved(field)) {
                declarations += (field.getName() + ' ' + field.getGenericType().getTypeName()).hashCode();
            } else if (!Modifier.isStatic(field.getModifiers())
                    && !field.getName().startsWith(GuardedMethod.BODY_PREFIX)) {
                allowPatches &= mayHaveUnsaved; // An unsaved instance field that the weaver has not added.
            }
        }
    }
}
