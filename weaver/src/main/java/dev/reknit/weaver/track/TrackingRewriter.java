package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.StackEffects;
import dev.reknit.weaver.rewrite.ClassRewriter;
import dev.reknit.weaver.rewrite.Limits;
import dev.reknit.weaver.rewrite.LoggingBody;
import dev.reknit.weaver.rewrite.SerialVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites one class of a nest to log its changes while a scope is open, so that they can be rolled back. A
 * <i>scope</i> is one call of a checkpointed method.
 *
 * <p>A method that may have something to log gets two bodies: the original, which runs outside scopes at its former
 * speed, and one with {@linkplain Barriers barriers}. A {@link Prologue} selects between them. A constructor has only
 * one body, since it cannot pass on an unconstructed object; each of its barriers looks up the log. Writes that no log
 * records are detected through the object's mark ({@link DirtyChecks}). All bodies create tracked collections instead
 * of the JDK's ({@link Creations}). A tracked class also gets the members that save and restore its fields
 * ({@link Members}).
 *
 * <p>A class initializer gets no barriers: it runs once, and is never rolled back.
 */
public final class TrackingRewriter extends ClassVisitor {
    /** The JVM's limit on the argument slots of a method, including the receiver. */
    private static final int MAX_ARGUMENTS = 255;

    private final ClassReader classFile;
    private final ClassModel type;
    private final TrackedNest nest;
    /** The logged fields of this class; null if its objects do not log their changes. */
    private final @Nullable TrackedClass tracked;
    /** The saved fields of this class; null unless it is made saveable. */
    private final @Nullable SavedClass saved;

    private final ClassIndex index;
    /** Tells where an array or another object reaches code without barriers. */
    private final Escapes escapes;

    /** Recognizes the state fields that are not logged, such as public ones. */
    private final OpenFields openFields;

    /** Routes method references, and calls that return views of collections, through generated methods. */
    private final ReferenceBridges bridges;
    /** The result of a dry run. It has a {@link BarrierScan.Found} for each method that needs barriers. */
    private final BarrierScan scan;

    /** The creations of collections that stay untracked, because they are not for state fields. */
    private final PlainCreations plainCreations;

    /** Makes stream collectors create tracked collections, but only if {@link #before} lets it scan the class. */
    private final CollectorSites collectors;

    /** The {@code serialVersionUID} to add, so that the new members do not change it; null if none is needed. */
    private final @Nullable Long serialVersion;
    /** The fields whose comparators or clocks are saved by the field's name; filled as the constructors are visited. */
    private final Set<String> namedFields = new HashSet<>();

    /**
     * Creates the visitor. It must precede the one that moves guarded methods.
     *
     * @param next receives the rewritten class
     * @param classFile the class to visit; it is read three more times, since the first instruction of a method depends
     *     on the rest
     * @param type the complete model of that class
     * @param index finds the classes that it calls
     * @param checkpointed tests, by name and descriptor, whether a method opens a scope
     * @throws ClassFileException if the class would become too large, which may also be thrown later while it is
     *     written; the class can still be woven without tracking
     */
    public TrackingRewriter(
            ClassVisitor next,
            ClassReader classFile,
            ClassModel type,
            TrackedNest nest,
            ClassIndex index,
            BiPredicate<String, String> checkpointed) {
        super(OpenedClassReader.ASM_API, type.version() < Opcodes.V1_6 ? new Frameless(next) : next);
        this.classFile = classFile;
        this.type = type;
        this.nest = nest;
        this.tracked = nest.find(type.name());
        this.saved = nest.saved().get(type.name());
        this.index = index;
        this.escapes = new Escapes(type, nest, index);
        this.openFields = new OpenFields(type, nest, index);
        this.scan = new BarrierScan(type, nest, escapes, openFields, checkpointed);
        this.bridges = new ReferenceBridges(type, escapes.touches(), index, scan.parts);
        this.plainCreations = PlainCreations.in(classFile, openFields);
        this.collectors = new CollectorSites(plainCreations);
        this.serialVersion = tracked == null && saved == null ? null : SerialVersion.toState(type, index);
        Limits.checkMembers(2 * (type.fields().size() + type.methods().size()));
        classFile.accept(scan, 0);
    }

    /**
     * Creates the visitor in front of the visitor that moves guarded methods, and makes checkpointed methods call the
     * bodies with barriers.
     */
    public static ClassVisitor before(
            ClassRewriter next, ClassReader classFile, ClassModel type, TrackedNest nest, ClassIndex index) {
        TrackingRewriter tracking = new TrackingRewriter(next, classFile, type, nest, index, next::opensScopes);
        next.callLoggingBodies(tracking::loggingBody);
        if (tracking.saved != null && tracking.saved.allowlist() != null) {
            next.makeDurable(tracking.saved.allowlist());
        }
        // Collectors stay as they are where calls are replayed, because a hash of the tracked writes verifies a replay.
        if (!nest.saved().isEmpty() && !next.logsCalls() && !tracking.isEphemeral()) {
            classFile.accept(tracking.collectors, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        }
        return tracking;
    }

    /** An ephemeral class is rewritten only because it may write the fields of tracked classes. */
    private boolean isEphemeral() {
        return index.ephemerals().includes(type.name());
    }

    /** Returns the methods of a class that are too long for their use barriers. */
    public static List<MethodModel> withoutUseBarriers(
            byte[] classFile, ClassModel type, TrackedNest nest, ClassIndex index) {
        BarrierScan scan = new BarrierScan(
                type,
                nest,
                new Escapes(type, nest, index),
                new OpenFields(type, nest, index),
                (name, descriptor) -> false);
        OpenedClassReader.of(classFile).accept(scan, 0);
        return type.methods().stream()
                .filter(each -> {
                    BarrierScan.Found found = scan.find(each.name(), each.descriptor());
                    return found != null && found.omitsUses();
                })
                .toList();
    }

    /** Returns a method's body with barriers, or null if it has none. */
    private @Nullable LoggingBody loggingBody(MethodModel method) {
        return scan.find(method.name(), method.descriptor()) == null
                ? null
                : new LoggingBody(Names.scoped(method.name()), Names.scopedDescriptor(method.descriptor()));
    }

    @Override
    public void visit(
            int version,
            int access,
            String name,
            @Nullable String signature,
            @Nullable String superName,
            String @Nullable [] interfaces) {
        List<String> allInterfaces = new ArrayList<>(interfaces == null ? List.of() : List.of(interfaces));
        StringBuilder generic = new StringBuilder(signature == null ? "" : signature);
        if (tracked != null) {
            addInterface(Names.TRACKED_FACE, allInterfaces, generic);
        }
        if (saved != null) {
            addInterface(Names.SAVEABLE_FACE, allInterfaces, generic);
        }
        if (nest.hasMark(name)) {
            addInterface(Names.MARKED_FACE, allInterfaces, generic);
        }
        String all = signature == null ? null : generic.toString();
        super.visit(version, access, name, all, superName, allInterfaces.toArray(String[]::new));
    }

    private static void addInterface(String interfaceName, List<String> allInterfaces, StringBuilder generic) {
        allInterfaces.add(interfaceName);
        generic.append('L').append(interfaceName).append(';');
    }

    @Override
    public @Nullable FieldVisitor visitField(
            int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
        FieldVisitor field = super.visitField(access, name, descriptor, signature, value);
        InjectedFields.annotate(type, name, field); // Adds @Ephemeral if a container injects the field.
        return field;
    }

    /**
     * Rewrites the original body of a method. Like all chains of visitors here, this one is built from its end, so the
     * instructions first pass the visitor that was created last.
     */
    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        boolean isConstructor = name.equals("<init>");
        MethodVisitor code = new Limits(super.visitMethod(access, name, descriptor, signature, exceptions));
        code = collectors.around(code, name + descriptor, /* inScopes= */ false);
        if (name.equals("<clinit>")) {
            code = new UnscopedInitializer(code, type.version());
        }
        code = withRecordedInputs(code, name, descriptor);
        code = withTrackedCreations(code, name, descriptor);
        BarrierScan.Found found = scan.find(name, descriptor);
        code = dirtyChecks(
                code, isConstructor ? DirtyChecks.Code.CONSTRUCTOR : DirtyChecks.Code.OUTSIDE_OF_SCOPES, found);
        if (isConstructor) {
            return asConstructor(code, access, descriptor, found);
        }
        return found == null ? code : withPrologue(code, name, descriptor, found);
    }

    /** Puts the barriers of a constructor into its only body. {@code found} is null if it needs none. */
    private MethodVisitor asConstructor(
            MethodVisitor next, int access, String descriptor, BarrierScan.@Nullable Found found) {
        MethodVisitor code = next;
        if (found != null) {
            Barriers.Body body = new Barriers.Body(
                    type.version(),
                    access,
                    "<init>",
                    descriptor,
                    Barriers.Body.NO_LOG,
                    found.locals(),
                    /* checkpointed= */ false);
            code = new Barriers(code, nest, escapes, openFields, body).omittingUses(found.omitsUses());
        }
        return saved == null ? code : new ConstructorFields(code, saved, namedFields);
    }

    /** Makes a method select its body with barriers, which takes the undo log as an additional parameter. */
    private MethodVisitor withPrologue(MethodVisitor next, String name, String descriptor, BarrierScan.Found found) {
        int slotsWithReceiver = StackEffects.argumentSlots(descriptor) + 1;
        if (slotsWithReceiver >= MAX_ARGUMENTS) {
            throw ClassFileException.tooLarge(name + " has no room for another parameter");
        }
        boolean endsTurn = found.writesArrays() && tracked != null && tracked.hasArrayField();
        return new Prologue(next, type, type.method(name, descriptor).orElseThrow(), found.line(), endsTurn);
    }

    /** In a nest with durable state, routes time and randomness through the journal, and reports iteration orders. */
    private MethodVisitor withRecordedInputs(MethodVisitor next, String name, String descriptor) {
        MethodVisitor bridged = bridges.around(next, name, descriptor);
        return nest.saved().isEmpty()
                ? bridged
                : new RecordedCalls(SecureRandoms.around(new Iterations(bridged, type.name()), name));
    }

    /** Makes a method create tracked collections, except for fields outside the state. */
    private MethodVisitor withTrackedCreations(MethodVisitor next, String name, String descriptor) {
        return isEphemeral()
                ? next
                : plainCreations.around(creations(next, name.equals("<init>")), next, name, descriptor);
    }

    /** Returns the visitor that replaces new JDK collections, followed by the one that handles {@code clone()}. */
    private Creations creations(MethodVisitor next, boolean isConstructor) {
        return new Creations(new Clones(next, nest, type, index), isConstructor)
                .markedBy(index.weavesLibrary() ? Names.LIBRARY_LOG : null);
    }

    private DirtyChecks dirtyChecks(MethodVisitor next, DirtyChecks.Code code, BarrierScan.@Nullable Found found) {
        boolean writesArrays = found != null && found.writesArrays();
        boolean letsArraysOut = found != null && found.letsArraysOut();
        // Within scopes, the method's own array writes are logged, but not those of the code that it passes arrays to.
        boolean hasUnloggedArrayWrites = code == DirtyChecks.Code.IN_SCOPES ? letsArraysOut : writesArrays;
        return new DirtyChecks(
                next,
                openFields,
                code,
                hasUnloggedArrayWrites,
                writesArrays,
                /* reportsReads= */ escapes.touches().isEnabled());
    }

    @Override
    public void visitEnd() {
        // visitMethod has written the original bodies. A further pass over the class file adds those with barriers.
        classFile.accept(new ScopedBodies(), ClassReader.EXPAND_FRAMES);
        bridges.write(cv);
        if (escapes.touches().isEnabled() && !type.isInterface()) {
            // Tells the runtime that this class reports the objects that it passes to code without barriers.
            addConstant(Opcodes.ACC_SYNTHETIC, Marks.TOUCHES, "Z", 1);
        }
        addMarker(Names.USES, escapes.touches().reportsUses());
        addMarker(Names.LOCKS, scan.takesLocks);
        addMarker(Names.SCOPES, scan.opensScopes);
        if (tracked != null) {
            new Members(cv, type, tracked).write();
        }
        if (nest.hasMark(type.name())) {
            new MarkMembers(cv, type.name(), type.version())
                    .write(tracked, nest.inheritingMark().contains(type.name()));
        }
        if (saved != null) {
            new SavedMembers(cv, type, saved, index)
                    .write(namedFields, code -> creations(code, /* isConstructor= */ false));
        }
        if (serialVersion != null) {
            addConstant(0, "serialVersionUID", "J", serialVersion);
        }
        super.visitEnd();
    }

    private void addMarker(String name, boolean applies) {
        if (applies && !type.isInterface()) {
            addConstant(Opcodes.ACC_SYNTHETIC, name, "Z", 1);
        }
    }

    private void addConstant(int access, String name, String descriptor, Object value) {
        int flags = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL | access;
        FieldVisitor field = super.visitField(flags, name, descriptor, null, value);
        if (field != null) {
            field.visitEnd();
        }
    }

    /** Drops stack map frames, because Java 5 class files have none. */
    private static final class Frameless extends ClassVisitor {
        Frameless(ClassVisitor next) {
            super(OpenedClassReader.ASM_API, next);
        }

        @Override
        public MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            return new MethodVisitor(api, super.visitMethod(access, name, descriptor, signature, exceptions)) {
                @Override
                public void visitFrame(int kind, int localCount, Object[] locals, int stackCount, Object[] stack) {}
            };
        }
    }

    /** Writes the bodies with barriers. */
    private final class ScopedBodies extends ClassVisitor {
        ScopedBodies() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            BarrierScan.Found found = scan.find(name, descriptor);
            if (found == null || name.equals("<init>")) {
                return null;
            }
            int retainedFlags = access & (Opcodes.ACC_STATIC | Opcodes.ACC_STRICT);
            // The local variable of the undo log, which is the first parameter.
            int log = (access & Opcodes.ACC_STATIC) != 0 ? 0 : 1;
            String scoped = Names.scoped(name);
            Limits.checkName(scoped);
            MethodVisitor next = TrackingRewriter.this.cv.visitMethod(
                    Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC | retainedFlags,
                    scoped,
                    Names.scopedDescriptor(descriptor),
                    null,
                    null);
            MethodVisitor code = collectors.around(new Limits(next), name + descriptor, /* inScopes= */ true);
            code = withRecordedInputs(code, name, descriptor);
            code = withTrackedCreations(code, name, descriptor);
            code = dirtyChecks(code, DirtyChecks.Code.IN_SCOPES, found);
            int localsWithLog = found.locals() + 1;
            Barriers.Body body = new Barriers.Body(
                    type.version(), access, name, descriptor, log, localsWithLog, found.checkpointed());
            return new ScopedBody(
                    new Barriers(new LockBarriers(code, body), nest, escapes, openFields, body)
                            .omittingUses(found.omitsUses())
                            .copying(scan.parts),
                    log);
        }
    }
}
