package dev.reknit.weaver.check.state;

import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;

/** The facts about an unwoven class that decide the role of its transient field, read from class files. */
public record UnwovenHolder(FieldModel field, ClassModel type, ClassIndex index) implements FieldRole.Holder {

    /** Returns the role of a field in the objects of an unwoven class that declares or inherits it. */
    public static FieldRole role(FieldModel field, ClassModel type, ClassIndex index) {
        return FieldRole.of(field, new UnwovenHolder(field, type, index));
    }

    @Override
    public boolean isWoven() {
        return false;
    }

    @Override
    public boolean isDeclarerWoven() {
        return Application.isWovenAsState(declarer());
    }

    @Override
    public boolean isSerializable() {
        return is("java/io/Serializable");
    }

    @Override
    public boolean writesContents() {
        return is("java/io/Externalizable")
                || is("java/util/Collection")
                || is("java/util/Map")
                || index.withSuperclasses(type).stream()
                        .flatMap(each -> each.methods().stream())
                        .anyMatch(each ->
                                each.name().equals("writeObject") || each.name().equals("writeReplace"));
    }

    /** Only the class initializer knows the elements of the list, so the report counts every field as listed. */
    @Override
    public boolean listsField() {
        return declarer().field("serialPersistentFields").isPresent();
    }

    private ClassModel declarer() {
        return index.withSuperclasses(type).stream()
                .filter(each -> each.fields().contains(field))
                .findFirst()
                .orElse(type);
    }

    private boolean is(String supertype) {
        return index.isSubtype(type.name(), supertype).orElse(false);
    }
}
