package dev.reknit.weaver.model;

import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/** The static final fields that {@code reknit/constants} declares, whose objects are saved by name. Thread-safe. */
public final class NamedConstants {
    private final ClassIndex index;
    private final ClassIndex.ClassFiles files;
    private final AtomicBoolean isChecked = new AtomicBoolean();
    private volatile @Nullable Set<String> names;

    NamedConstants(ClassIndex index, ClassIndex.ClassFiles files) {
        this.index = index;
        this.files = files;
    }

    private Set<String> names() {
        Set<String> read = names;
        if (read == null) {
            read = EphemeralSetting.names(files.resources(SourceProbe.FILE), SourceProbe.CONSTANTS);
            names = read;
        }
        return read;
    }

    /** Returns the static final fields of a class that may hold an object. */
    public static Stream<FieldModel> of(ClassModel owner) {
        return owner.fields().stream()
                .filter(each -> each.isStatic()
                        && each.isFinal()
                        && !each.isGenerated()
                        && each.descriptor().startsWith("L"));
    }

    /** Returns whether the setting names a static final field, or its class. */
    public boolean includes(ClassModel owner, FieldModel field) {
        return names().contains(owner.binaryName()) || names().contains(owner.binaryName() + '.' + field.name());
    }

    /** Returns the classes that the setting names, or of which it names a field. */
    public Stream<ClassModel> owners() {
        return names().stream().flatMap(each -> ownerOf(each).stream()).distinct();
    }

    private Optional<ClassModel> ownerOf(String name) {
        String path = name.replace('.', '/');
        return index.find(path).or(() -> index.find(path.substring(0, Math.max(0, path.lastIndexOf('/')))));
    }

    /** Returns whether a declared field has the type with an internal name. */
    public boolean hasType(String name) {
        return owners().anyMatch(owner ->
                of(owner).anyMatch(each -> each.descriptor().equals('L' + name + ';') && includes(owner, each)));
    }

    /** Describes the names of the setting that have no effect. Only the first call returns any. */
    public List<String> takeUnmatched() {
        return (isChecked.getAndSet(true) ? Stream.<String>empty() : names().stream())
                .filter(name -> ownerOf(name).stream()
                        .noneMatch(owner -> of(owner)
                                .anyMatch(each -> !isValue(each)
                                        && (name.equals(owner.binaryName())
                                                || name.equals(owner.binaryName() + '.' + each.name())))))
                .map(
                        name -> SourceProbe.CONSTANTS + " = " + name
                                + " has no effect: it names no static final field with an object"
                                + " other than a value of the JDK; write a binary name, such as org.acme.Outer$Roles or org.acme.Roles.ADMIN")
                .toList();
    }

    /** Returns whether a field's type is a final class of the JDK, whose objects remain data. */
    private boolean isValue(FieldModel field) {
        String type = field.descriptor().substring(1, field.descriptor().length() - 1);
        return RawClassFile.isPlatform(type)
                && index.find(type)
                        .filter(each -> (each.access() & Opcodes.ACC_FINAL) != 0)
                        .isPresent();
    }
}
