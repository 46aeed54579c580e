package dev.reknit.weaver.model;

import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Finds the classes and fields that {@code @Ephemeral} on a type, or the {@link EphemeralSetting}, excludes from the
 * state, by the rules of {@link dev.reknit.runtime.state.fields.Ephemerals}. Thread-safe.
 */
public final class EphemeralTypes {
    static final String ANNOTATION = "Ldev/reknit/Ephemeral;";

    private final ClassIndex index;
    private final ClassIndex.ClassFiles files;
    private final Map<String, Boolean> known = new ConcurrentHashMap<>();
    private final AtomicBoolean isChecked = new AtomicBoolean();
    private volatile @Nullable Set<String> names;

    /** The class that declares a field. Other class files are read only once the field's role is needed. */
    public record Declarer(EphemeralTypes types, String name) {
        boolean excludes(FieldModel field) {
            String descriptor = field.descriptor();
            return types.includes(name)
                    || (!types.names().isEmpty() && types.names().contains(name.replace('/', '.') + '.' + field.name()))
                    || (field.isFinal()
                            && descriptor.startsWith("L")
                            && types.includes(Type.getType(descriptor).getInternalName()));
        }
    }

    EphemeralTypes(ClassIndex index, ClassIndex.ClassFiles files) {
        this.index = index;
        this.files = files;
    }

    /** Applies the declarations to the fields of a model that has just been read, and returns that model. */
    ClassModel applyTo(ClassModel type) {
        if (!RawClassFile.isPlatform(type.name()) && !isRecord(type)) {
            Declarer declarer = new Declarer(this, type.name());
            for (int i = 0; i < type.fields().size(); i++) {
                type.fields().set(i, type.fields().get(i).declaredBy(declarer));
            }
        }
        return type;
    }

    /** Returns whether the type with an internal name, or one of its supertypes, is declared never to be state. */
    public boolean includes(String name) {
        Boolean found = known.get(name);
        if (found == null) {
            found = search(name, new HashSet<>());
            known.put(name, found);
        }
        return found;
    }

    private boolean search(String name, Set<String> seen) {
        ClassModel type = RawClassFile.isPlatform(name) || !seen.add(name)
                ? null
                : index.find(name).orElse(null);
        return type != null
                && (type.annotation(ANNOTATION).isPresent()
                        || names().contains(type.binaryName())
                        || type.supertypes().stream().anyMatch(each -> search(each, seen)));
    }

    private Set<String> names() {
        Set<String> read = names;
        if (read == null) {
            read = EphemeralSetting.names(files.resources(SourceProbe.FILE));
            names = read;
        }
        return read;
    }

    /** Describes the names of the setting that have no effect. Only the first call returns any. */
    public List<String> takeUnmatched() {
        List<String> found = new ArrayList<>();
        for (String each : isChecked.getAndSet(true) ? Set.<String>of() : names()) {
            String reason = whyUnmatched(each.replace('.', '/'));
            if (reason != null) {
                found.add(SourceProbe.EPHEMERAL + " = " + each + " has no effect: " + reason);
            }
        }
        return found;
    }

    private @Nullable String whyUnmatched(String name) {
        if (RawClassFile.isPlatform(name)) {
            return "it belongs to the JDK; name the field that holds the object";
        }
        if (index.find(name).isPresent()) {
            return null;
        }
        int end = name.lastIndexOf('/');
        ClassModel owner = end < 0 ? null : index.find(name.substring(0, end)).orElse(null);
        if (owner == null) {
            return "there is no such class; write a binary name, such as org.acme.Outer$Inner or org.acme.Engine.log";
        }
        if (isRecord(owner)) {
            return "a record keeps all its components; name the field that holds the record";
        }
        List<String> fields = owner.fields().stream()
                .filter(each -> !each.isStatic() && !each.isGenerated())
                .map(FieldModel::name)
                .toList();
        return fields.contains(name.substring(end + 1))
                ? null
                : owner.simpleName() + " declares only the instance fields " + fields + "; correct the name";
    }

    private static boolean isRecord(ClassModel type) {
        return (type.access() & Opcodes.ACC_RECORD) != 0;
    }
}
