package dev.reknit.weaver;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.rewrite.ChainedVisitor;
import dev.reknit.weaver.rewrite.ClassRewriter;
import dev.reknit.weaver.rewrite.ContextRewriter;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.track.HelperRewriter;
import dev.reknit.weaver.track.TrackedNest;
import dev.reknit.weaver.track.TrackingRewriter;
import dev.reknit.weaver.track.WorkflowRewriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.build.BuildLogger;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.description.annotation.AnnotationSource;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.pool.TypePool;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * The weaver as a plugin of Byte Buddy's build engine, for builds that use its Maven or Gradle plugin
 * already. Wrong annotations fail the build with all their messages.
 *
 * <p>The engine first shows every class to {@link #onPreprocess}, so that tracking is decided with all classes known.
 * It then calls {@link #apply} for each class that {@link #matches}.
 */
public final class ReknitPlugin implements Plugin.WithPreprocessor {
    private static final String MODULE = "module-info";

    /** Created by the first {@link #onPreprocess}; null until then. Guarded by {@code this}. */
    private @Nullable BuildTracking tracking;

    /** The folder of the compiled classes, used to detect skipped classes; null for a jar, or if it is unknown. */
    private final @Nullable Path folder;

    private final BuildLogger log;

    /** Creates a plugin for an engine that passes it every class of the build. */
    public ReknitPlugin() {
        folder = null;
        log = BuildLogger.NoOp.INSTANCE;
    }

    /**
     * Creates a plugin that fails the build if the engine skips a class that needs weaving, as incremental builds do.
     * Byte Buddy's Maven and Gradle plugins call this constructor.
     *
     * @param classes the folder or jar of the compiled classes; a jar is always transformed as a whole
     * @param log receives the reasons for a failure, because Gradle does not print the plugin's exception
     */
    @Plugin.Factory.UsingReflection.Priority(1)
    public ReknitPlugin(File classes, BuildLogger log) {
        this.log = log;
        folder = classes.isDirectory() ? classes.toPath() : null;
    }

    @Override
    public void onPreprocess(TypeDescription type, ClassFileLocator classFiles) {
        byte[] classFile = read(classFiles, type.getName());
        if (classFile != null) {
            getOrCreateTracking(classFiles).add(type.getInternalName(), classFile);
        }
    }

    private synchronized BuildTracking getOrCreateTracking(ClassFileLocator classFiles) {
        BuildTracking known = tracking;
        if (known == null) {
            known = new BuildTracking(files(classFiles), folder);
            tracking = known;
            if (RuntimeFormat.differsOn(known.index())) {
                throw failure(RuntimeFormat.error("on the class path"));
            }
        }
        return known;
    }

    private synchronized @Nullable BuildTracking tracking() {
        return tracking;
    }

    private static ClassIndex.ClassFiles files(ClassFileLocator classFiles) {
        return name -> read(classFiles, name.replace('/', '.'));
    }

    @Override
    public boolean matches(TypeDescription type) {
        BuildTracking tracking = tracking();
        String skipped = tracking == null ? null : tracking.skipped();
        if (skipped != null) {
            throw failure("Reknit must weave all classes together, but this incremental build skips " + skipped
                    + ". With Gradle, use the plugin dev.reknit or set 'incrementalResolver ="
                    + " null', and run 'gradle clean'."
                    + " With Maven, run 'mvn clean', or use reknit-maven-plugin.");
        }
        return missingRuntimePart(type) != null || mentionsReknit(type) || concerns(type.getInternalName());
    }

    /**
     * If the type is a module declaration, returns the part of the runtime that it has yet to require; otherwise null.
     */
    private @Nullable RuntimePart missingRuntimePart(TypeDescription type) {
        BuildTracking tracking = tracking();
        return tracking != null && type.getInternalName().equals(MODULE) ? tracking.missingIn(MODULE) : null;
    }

    /**
     * Whether a class gets annotations from an interface or a composed annotation, or is part of checkpointed state.
     */
    private boolean concerns(String name) {
        BuildTracking tracking = tracking();
        byte[] classFile = tracking == null ? null : tracking.index().read(name);
        if (tracking == null || classFile == null) {
            return false;
        }
        // The class may inherit annotations from its supertypes, the interfaces of its lambdas, and its annotations.
        for (String each : new RawClassFile(classFile).annotationSources()) {
            if (!Marks.isOurs(each) && tracking.index().passesOnAnnotations(each)) {
                return true;
            }
        }
        return tracking.concerns(name, classFile);
    }

    private static boolean mentionsReknit(TypeDescription type) {
        Stream<AnnotationSource> members =
                Stream.concat(type.getDeclaredFields().stream(), type.getDeclaredMethods().stream());
        return Stream.concat(Stream.of(type), members).anyMatch(ReknitPlugin::isAnnotated)
                || hasAnnotatedSuperclass(type);
    }

    private static boolean hasAnnotatedSuperclass(TypeDescription type) {
        try {
            TypeDescription.Generic parent = type.getSuperClass();
            return parent != null && (isAnnotated(parent.asErasure()) || hasAnnotatedSuperclass(parent.asErasure()));
        } catch (TypePool.Resolution.NoSuchTypeException notOnTheClassPath) {
            return false;
        }
    }

    private static boolean isAnnotated(AnnotationSource source) {
        return source.getDeclaredAnnotations().stream()
                .anyMatch(each -> each.getAnnotationType().getDescriptor().startsWith(Marks.PACKAGE));
    }

    @Override
    public DynamicType.Builder<?> apply(
            DynamicType.Builder<?> builder, TypeDescription type, ClassFileLocator classFiles) {
        RuntimePart missing = missingRuntimePart(type);
        if (missing != null) {
            return builder.adjustModule().require(missing.module(), Opcodes.ACC_SYNTHETIC);
        }
        BuildTracking tracking = tracking();
        ClassIndex index = tracking == null ? new ClassIndex(files(classFiles)) : tracking.index();
        Weaver weaver = tracking == null ? Weaver.standard() : tracking.weaver();
        byte[] classFile = read(classFiles, type.getName());
        if (classFile == null) {
            throw new IllegalStateException("the class file of " + type.getName() + " was not found");
        }
        Rewrite rewrite = prepareRewrite(classFile, weaver, index, tracking);
        failOnOtherFormats(index);
        return rewrite == null ? builder : builder.visit(rewrite);
    }

    /**
     * Takes the steps of {@link Weaver#weave} that precede rewriting, and fails the build at the first that has errors.
     * Returns null if the class stays as it is.
     */
    private @Nullable Rewrite prepareRewrite(
            byte[] classFile, Weaver weaver, ClassIndex index, @Nullable BuildTracking tracking) {
        ClassModel model = index.whole(classFile);
        failOnOtherFormats(index);
        ClassPlan requested = weaver.plan(model, classFile, index);
        failOnErrors(requested.problems());
        // A woven class is not woven again, but the classes of its state may have changed since.
        if (model.isWoven()) {
            failOnErrors(weaver.problemsOfStateClasses(requested, classFile, /* nest= */ null, index));
            return null;
        }
        TrackedNest nest = weaver.decideTracking(model, classFile, index);
        // Whether durable objects can be saved is known only once the tracking of the class is decided.
        ClassPlan plan = weaver.refuseIfUnsaveable(requested, nest, index);
        failOnErrors(plan.problems());
        failOnErrors(weaver.problemsOfStateClasses(plan, classFile, nest, index));
        String error = tracking == null ? null : tracking.error(model);
        if (error != null) {
            throw failure(error);
        }
        boolean isHelper = weaver.isHelper(model, nest);
        boolean servesWorkflows = weaver.servesWorkflows(new RawClassFile(classFile));
        ContextRewriter context = ContextRewriter.of(plan, classFile, index);
        if (nest == null && plan.isEmpty() && !isHelper && !servesWorkflows && context == null) {
            return null;
        }
        return new Rewrite(
                classFile, plan, nest, isHelper, servesWorkflows ? weaver.knownSteps() : null, context, index);
    }

    private static byte @Nullable [] read(ClassFileLocator classFiles, String name) {
        try {
            ClassFileLocator.Resolution resolution = classFiles.locate(name);
            return resolution.isResolved() ? resolution.resolve() : null;
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read the class file of " + name, failure);
        }
    }

    /** The errors name no jar, because Byte Buddy does not reveal it. */
    private void failOnOtherFormats(ClassIndex index) {
        failOnErrors(index.otherFormats().entrySet().stream()
                .map(each -> Problem.at(
                        each.getKey().replace('/', '.'),
                        Problem.Severity.ERROR,
                        WeavingFormat.mismatch(each.getValue())))
                .toList());
    }

    private void failOnErrors(List<Problem> problems) {
        String errors = problems.stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::line)
                .collect(Collectors.joining("\n"));
        if (!errors.isEmpty()) {
            throw failure(errors);
        }
    }

    private IllegalStateException failure(String message) {
        log.error(message);
        return new IllegalStateException(message);
    }

    @Override
    public void close() {}

    /**
     * Puts the rewriters into Byte Buddy's chain of visitors. The class passes through those that it needs, in this
     * order: tracking, policies, helpers, workflows. {@code steps} is null if it needs no {@link WorkflowRewriter}.
     */
    @SuppressWarnings("ArrayRecordComponent") // the array is only passed on, never compared
    private record Rewrite(
            byte[] classFile,
            ClassPlan plan,
            @Nullable TrackedNest nest,
            boolean isHelper,
            @Nullable Set<String> steps,
            @Nullable ContextRewriter context,
            ClassIndex index)
            implements ChainedVisitor {
        @Override
        public ClassVisitor before(ClassVisitor next) {
            ClassVisitor last = context == null ? next : context.before(next);
            ClassVisitor afterHelpers = steps == null ? last : WorkflowRewriter.before(last, plan.type(), index, steps);
            ClassVisitor afterPolicies = isHelper ? new HelperRewriter(afterHelpers) : afterHelpers;
            if (nest == null && plan.isEmpty()) {
                return afterPolicies;
            }
            ClassRewriter rewriter = new ClassRewriter(afterPolicies, plan, index);
            rewriter.findExclusiveMethods(OpenedClassReader.of(classFile));
            return nest == null
                    ? rewriter
                    : TrackingRewriter.before(rewriter, OpenedClassReader.of(classFile), plan.type(), nest, index);
        }
    }
}
