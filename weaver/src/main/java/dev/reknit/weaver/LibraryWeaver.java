package dev.reknit.weaver;

import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackedNest;
import dev.reknit.weaver.track.TrackingDecisions;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Weaves the classes of named libraries, so that they log their changes for a rollback. Thread-safe.
 *
 * <p>The libraries are woven apart from the application, which is woven as if they were not. So no class of the
 * application links to their generated members, and it still works if the original jar comes first on the class path.
 * A library gets no policies, and none of its classes is made saveable.
 *
 * <p>The tracking analysis sees its fields with two changes. A {@code transient} field is state, since libraries keep
 * their data there. A public field of a class that is neither public nor extended counts as package-private.
 */
public final class LibraryWeaver {
    private final Set<String> names;

    /** The classes that others in the libraries extend. */
    private final Set<@Nullable String> extended = new HashSet<>();

    private final ClassIndex original;
    private final ClassIndex index;
    private final Library library = new Library();
    private final TrackingDecisions decisions;

    /**
     * Surveys the libraries.
     *
     * @param classes their class files, by internal name
     * @param others the class files that stay unwoven here, but may use their fields
     * @param tracked the internal names of the types to track, together with their subtypes and their state
     * @param original finds the unwoven classes of the libraries, and those that they name
     */
    public LibraryWeaver(
            Map<String, byte[]> classes, Collection<byte[]> others, Collection<String> tracked, ClassIndex original) {
        this.names = Set.copyOf(classes.keySet());
        this.original = original;
        classes.values().forEach(each -> RawClassFile.of(each).ifPresent(raw -> extended.add(raw.superName())));
        this.index = original.forWeaving(library);
        this.decisions = new TrackingDecisions(index, library);
        Survey survey = decisions.survey(library, /* mayBeCheckpointed= */ _ -> false);
        classes.values().forEach(survey::add);
        others.forEach(survey::addExcluded);
        tracked.forEach(survey::addTracked);
        survey.finish();
    }

    /** Returns the internal names of the types that the tracked ones lead to. */
    public Set<String> stateTypes() {
        return decisions.stateTypes();
    }

    /** Returns the reason and the remedy if durable state may reach a library, given its classes; otherwise null. */
    public static @Nullable String whyNotWoven(Set<String> names, TrackingDecisions application) {
        return application.durableTypes().stream()
                .filter(names::contains)
                .findFirst()
                .map(each -> "durable state may hold its " + each.replace('/', '.')
                        + ", and a woven library can only be rolled back; do not name it as a library")
                .orElse(null);
    }

    /**
     * Returns a class of the libraries with its {@link LibraryStamp}, and with barriers if it needs any.
     *
     * @throws ClassFileException if the class file cannot be read
     */
    public byte[] weave(String name, byte[] classFile) {
        TrackedNest nest = null;
        if (decisions.mayConcern(classFile, index::read) || !decisions.letPass(name)) {
            ClassModel type = index.whole(classFile);
            nest = decisions.nest(type, classFile, library);
            // A decision on another class may meanwhile have required barriers in this one.
            nest = nest != null || decisions.letPass(name) ? nest : decisions.nest(type, classFile, library);
        }
        byte[] stamped = LibraryStamp.add(classFile, /* isWoven= */ nest != null, original);
        return nest == null ? stamped : rewrite(index.whole(stamped), stamped, nest);
    }

    private byte[] rewrite(ClassModel type, byte[] classFile, TrackedNest nest) {
        ClassPlan withoutPolicies = new ClassPlan(type, List.of(), List.of(), List.of(), Set.of());
        return Objects.requireNonNull(Weaver.rewrite(classFile, type, withoutPolicies, nest, index));
    }

    /** Answers the questions of the tracking analysis. */
    private final class Library implements ClassIndex.Library, TrackingDecisions.Scope, TrackingDecisions.Plans {
        @Override
        public boolean contains(String name) {
            return names.contains(name);
        }

        @Override
        public void adjust(ClassModel type) {
            type.fields().replaceAll(each -> each.isStatic() ? each : each.withAccess(accessOf(each, type)));
        }

        private int accessOf(FieldModel field, ClassModel type) {
            boolean isHidden = (type.access() & Opcodes.ACC_PUBLIC) == 0 && !extended.contains(type.name());
            int access = isHidden ? field.access() & ~Opcodes.ACC_PUBLIC : field.access();
            return field.role() == FieldRole.TRANSIENT && !isResource(type) ? access & ~Opcodes.ACC_TRANSIENT : access;
        }

        /** The transient fields of a session or client lead to resources that other threads share. */
        private boolean isResource(ClassModel type) {
            return is(type, "java/lang/AutoCloseable")
                    && !is(type, "java/util/Collection")
                    && !is(type, "java/util/Map");
        }

        private boolean is(ClassModel type, String supertype) {
            return original.isSubtype(type.name(), supertype).orElse(false);
        }

        @Override
        public boolean covers(String name) {
            return names.contains(name);
        }

        @Override
        public boolean isClosed() {
            return true;
        }

        @Override
        public List<MethodModel> checkpointed(ClassModel type, byte[] classFile) {
            return List.of();
        }

        @Override
        public boolean isLeft(byte[] classFile) {
            return false;
        }

        @Override
        public void tryOut(ClassModel type, byte[] classFile, TrackedNest nest) {
            rewrite(type, classFile, nest);
        }
    }
}
