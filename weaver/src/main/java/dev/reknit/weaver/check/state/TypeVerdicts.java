package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.CapturableTypes.Verdict;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges whether a class, given by its internal name, can be part of a state, without regard to its fields. The terms
 * are those of {@link StateWalk}, which follows the fields.
 */
record TypeVerdicts(Types types) {

    /** Returns whether a registered codec's class file mentions the class, which is taken to mean that it saves it. */
    boolean hasCodec(String name) {
        return types.index().services(StateCodec.class.getName()).stream().anyMatch(codec -> {
            byte[] classFile = types.index().read(codec.name());
            return classFile != null && new RawClassFile(classFile).hasTextBeginning(name);
        });
    }

    /**
     * Returns why a workflow cannot record values of a class, as a relative clause; null if no reason is known.
     *
     * @param isSupertype whether the class is only a supertype of the declared type, and so needs no codec of its own
     */
    @Nullable
    String whyNotRecorded(String name, boolean isSupertype) {
        if (isPlatform(name)) {
            boolean lacksOnlyCodec = !isSupertype
                    && JdkTypes.isUnsupported(name)
                    && ofCapture(name).kind() != Kind.REFUSED
                    && whyNotSaved(name) == null;
            return lacksOnlyCodec ? "which has no StateCodec" : whyNotSaved(name);
        }
        for (AnnotationModel each :
                types.index().find(name).map(ClassModel::annotations).orElse(List.of())) {
            if (each.descriptor().endsWith("/persistence/Entity;")) {
                return "which is a JPA entity";
            }
            if (each.descriptor().equals("Ldev/reknit/Checkpointed;")) {
                return "which is a durable object";
            }
        }
        return whyNotSaved(name);
    }

    /** Returns why objects of a class cannot be saved, as a relative clause; null if no reason is known. */
    @Nullable
    String whyNotSaved(String name) {
        if (types.index().ephemerals().includes(name)) {
            return "which is declared not to be state";
        }
        if (name.startsWith("com/google/common/cache/") || name.startsWith("com/github/benmanes/caffeine/cache/")) {
            return name.endsWith("Cache") ? "which is a cache" : null;
        }
        String own = NonDataTypes.why(name);
        if (own != null || !isPlatform(name)) {
            return own;
        }
        return supertypes(name)
                .map(NonDataTypes::whyOfSubtypes)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether a class can be captured. A JDK class without a rule of its own is rejected if it has a supertype
     * whose subtypes are all rejected.
     */
    Verdict ofCapture(String name) {
        if (types.index().ephemerals().includes(name)) {
            return new Verdict(Kind.SHARED, "");
        }
        Verdict own = CapturableTypes.verdict(Display.dotted(name));
        if (own.kind() != Kind.UNKNOWN || !isPlatform(name)) {
            return own;
        }
        return supertypes(name)
                .map(each -> CapturableTypes.verdict(Display.dotted(each)))
                .filter(each -> each.kind() == Kind.REFUSED)
                .findFirst()
                .orElse(own);
    }

    private Stream<String> supertypes(String name) {
        return types.index().find(name).stream().flatMap(each -> new Hierarchy(each, types.index()).names());
    }

    /** Returns whether a class is an {@code Iterable} or a {@code Map}. */
    boolean isContainer(String name) {
        return types.is(name, "java/lang/Iterable") || types.is(name, "java/util/Map");
    }

    /** Returns whether a class or one of its superclasses extends a platform class that has state. */
    boolean inheritsPlatformState(String name) {
        return types.index().find(name).stream()
                .flatMap(each -> types.index().withSuperclasses(each).stream())
                .anyMatch(each -> extendsPlatformState(each));
    }

    /** Returns whether a class extends a platform class that has state of its own. */
    static boolean extendsPlatformState(ClassModel type) {
        String parent = type.superName();
        return parent != null && isPlatform(parent) && !CapturableTypes.holdsNothing(Display.dotted(parent));
    }

    /** Returns whether a class or a superclass extends a JDK collection whose named subclasses can be saved. */
    static boolean extendsCollection(ClassModel type, ClassIndex index) {
        return index.withSuperclasses(type).stream()
                .anyMatch(each -> Remedies.isExtensible(Display.dotted(String.valueOf(each.superName()))));
    }

    /** Returns whether such a subclass is rejected, because its serialized form may restore transient fields. */
    static boolean needsForm(ClassModel type, ClassIndex index) {
        return extendsCollection(type, index)
                && SerialForms.isDefined(type, index)
                && index.withSuperclasses(type).stream()
                        .flatMap(each -> each.fields().stream())
                        .anyMatch(each -> each.isTransient() && !each.isStatic() && !each.isGenerated());
    }

    static boolean isPlatform(String name) {
        return name.startsWith("java/") || name.startsWith("javax/") || name.startsWith("jdk/");
    }
}
