package dev.reknit.weaver;

import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackingDecisions;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which classes are tracked in a build run by Byte Buddy's engine. All classes are surveyed before the first is
 * woven. Safe for use by several threads.
 */
final class BuildTracking implements TrackingDecisions.Scope {
    /** The internal names of the classes of the build. */
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** The class files to survey, once all names, and so the origins of all classes, are known. */
    private final List<byte[]> toSurvey = new ArrayList<>();

    private final ClassIndex index;
    private final TrackingDecisions decisions;
    private final Weaver weaver;
    private final @Nullable Path folder;

    /** Null once {@link #finish} has run. */
    private @Nullable Survey survey;

    /** The answer of {@link #skipped}; set by {@link #finish}. */
    private @Nullable String firstSkipped;

    /**
     * Starts the survey of a build.
     *
     * @param folder holds all compiled classes, including those that the engine skips; null if it skips none
     */
    BuildTracking(ClassIndex.ClassFiles files, @Nullable Path folder) {
        this.folder = folder;
        this.index = new ClassIndex(new ClassIndex.ClassFiles() {
            @Override
            public byte @Nullable [] read(String name) {
                return files.read(name);
            }

            @Override
            public List<byte[]> resources(String path) {
                return folder != null && path.equals(SourceProbe.FILE)
                        ? ClassIndex.resources(List.of(folder.resolve(path)))
                        : List.of();
            }

            @Override
            public Origin origin(String name) {
                return names.contains(name) ? Origin.OWN : Origin.DEPENDENCY;
            }
        });
        this.decisions = new TrackingDecisions(index, this);
        this.weaver = Weaver.standard().with(decisions);
        this.survey = weaver.survey(index);
    }

    /** Completes the survey and returns the weaver. Call it only after all classes have been added. */
    Weaver weaver() {
        finish();
        return weaver;
    }

    ClassIndex index() {
        return index;
    }

    /** Adds a class to the survey. */
    synchronized void add(String name, byte[] classFile) {
        names.add(name);
        if (survey != null) {
            toSurvey.add(classFile);
        }
    }

    /** Returns whether a class that does not mention Reknit must be woven. If not, records that it stays unwoven. */
    boolean concerns(String name, byte[] classFile) {
        // Inherited annotations are the caller's concern, so no supertype counts here.
        if (weaver().mayConcern(classFile, /* passesOn= */ supertype -> false)) {
            return true;
        }
        // letPass refuses a class that a decision on another class has meanwhile made relevant.
        boolean staysUnwoven = weaver.letPass(name);
        return !staysUnwoven;
    }

    /** Returns the message of a tracking error that must fail the build for this class, or null if there is none. */
    @Nullable
    String error(ClassModel type) {
        TrackingDecisions.Failure failure = decisions.failure(type.name());
        return failure == null || failure.severity() != Severity.ERROR
                ? null
                : Problem.at(type.binaryName(), failure.severity(), failure.why())
                        .line();
    }

    /**
     * Returns the part of the runtime that the module's woven classes will call but that the module does not require,
     * or null if there is none.
     */
    @Nullable
    RuntimePart missingIn(String module) {
        byte[] file = index.read(module);
        ModuleDeclaration declared =
                file == null ? null : ModuleDeclaration.of(file).orElse(null);
        if (declared == null || declared.reads(RuntimePart.DURABLE) || declared.isSealed()) {
            return null;
        }
        List<byte[]> woven = weaveAllOnTrial();
        RuntimePart part = declared.toRequire(RuntimePart.neededBy(woven));
        return !RuntimePart.isAnyNeededBy(woven) || declared.reads(part) ? null : part;
    }

    /** Returns the class files that weaving changes, in their woven form, and those that are already woven. */
    private List<byte[]> weaveAllOnTrial() {
        List<byte[]> woven = new ArrayList<>();
        for (String each : names) {
            byte[] classFile = index.read(each);
            if (classFile != null && weaver().mayConcern(classFile, index::passesOnAnnotations)) {
                WeaveResult weaveResult = weaver().weave(classFile, index);
                if (weaveResult.alreadyWoven() || weaveResult.classFile() != null) {
                    woven.add(weaveResult.classFile() == null ? classFile : weaveResult.classFile());
                }
            }
        }
        return woven;
    }

    /** Returns the name of a class that needs weaving and that the engine skips; null if there is none. */
    synchronized @Nullable String skipped() {
        finish();
        return firstSkipped;
    }

    /** Runs the survey once, over the added classes and those that an incremental build has skipped. */
    private synchronized void finish() {
        Survey pending = survey;
        if (pending != null) {
            Map<String, byte[]> skipped = folder == null ? Map.of() : skippedIn(folder);
            skipped.forEach(this::add); // The skipped classes join the names and the survey like all others.
            toSurvey.forEach(pending::add);
            toSurvey.forEach(index.contextFields()::survey);
            toSurvey.clear();
            pending.finish();
            survey = null;
            firstSkipped = skipped.entrySet().stream()
                    .filter(each -> needsWeaving(each.getKey(), each.getValue()))
                    .map(each -> each.getKey().replace('/', '.'))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** Reads the class files that the engine has not passed to the plugin, by internal name. */
    private Map<String, byte[]> skippedIn(Path classes) {
        Map<String, byte[]> skipped = new TreeMap<>();
        try (Stream<Path> files = Files.walk(classes, FileVisitOption.FOLLOW_LINKS)) {
            for (Path each : files.toList()) {
                String path = classes.relativize(each).toString().replace(File.separatorChar, '/');
                if (path.endsWith(".class") && !path.endsWith("-info.class") && !path.startsWith("META-INF/")) {
                    String name = path.substring(0, path.lastIndexOf('.'));
                    if (!names.contains(name)) {
                        skipped.put(name, Files.readAllBytes(each));
                    }
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read the class files in " + classes, failure);
        }
        return skipped;
    }

    /**
     * Returns whether a class needs weaving. A class that an earlier build wove in place needs none, as long as it is
     * consistent with the other classes. This runs within {@link #finish}, so it uses the weaver directly.
     */
    private boolean needsWeaving(String name, byte[] classFile) {
        if (!weaver.mayConcern(classFile, index::passesOnAnnotations) && weaver.letPass(name)) {
            return false;
        }
        WeaveResult weaveResult = weaver.weave(classFile, index);
        return weaveResult.classFile() != null
                || weaveResult.report().problems().stream().anyMatch(each -> each.severity() == Severity.ERROR);
    }

    @Override
    public boolean covers(String name) {
        return names.contains(name);
    }

    @Override
    public boolean isClosed() {
        return true;
    }
}
