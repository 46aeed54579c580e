package dev.reknit.weaver.project;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimeFormat;
import dev.reknit.weaver.RuntimePart;
import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.report.WeaveReport;
import dev.reknit.weaver.select.Configured;
import dev.reknit.weaver.track.CoveredBodies;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackingDecisions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Weaves all classes of a project together in memory, without writing any file.
 *
 * <p>A woven class depends on many others: its supertypes, the durable classes that contain it, the classes that write
 * its fields, and the journaled methods that call it. These dependencies are not tracked. Instead, the result is a
 * function of the compilers' output and the {@link ProjectInputs} alone, so an incremental build equals a clean one.
 */
public final class ProjectWeaver {
    private final SortedMap<String, byte[]> classes;
    private final ProjectInputs inputs;
    private final ClassIndex index;
    private final ClassFilter filter;
    private final ConfigurationFile configuration;
    private final RuleSources rules;
    private final TrackingDecisions decisions;
    private final Weaver weaver;

    /** The class files that this run has changed, by relative path. */
    private final Map<String, byte[]> rewritten = new TreeMap<>();
    /** The woven class files, including those that were already woven, by relative path. */
    private final Map<String, byte[]> wovenClasses = new TreeMap<>();

    private final Map<String, RuntimeException> failures = new TreeMap<>();
    private final Set<String> matchedRules = new TreeSet<>();
    private final WeaveReport report = new WeaveReport();

    private ProjectWeaver(SortedMap<String, byte[]> classes, ProjectInputs inputs, ClassPath classPath)
            throws IOException {
        WeaveOptions options = inputs.options();
        this.classes = classes;
        this.inputs = inputs;
        this.filter = new ClassFilter(options.includes(), options.excludes());
        this.index = classPath.index(classes, filter, inputs.otherModules());
        this.configuration = ConfigurationFile.read(inputs.resources());
        this.rules = RuleSources.read(options.rules(), inputs.folder(), classPath);
        Weaver plain = Weaver.standard()
                .with(configuration.settings())
                .with(rules.book().in(index));
        Predicate<String> isInLibrary = file -> inputs.libraries().stream()
                .flatMap(each -> each.jars().stream())
                .anyMatch(each -> classPath.contains(each, file));
        this.decisions = new TrackingDecisions(index, new ProjectClasses(classes.keySet(), filter, isInLibrary));
        this.weaver = options.tracking() ? plain.with(decisions) : plain;
    }

    /** Weaves class files, given by their relative paths. A class that is already woven stays as it is. */
    public static WovenProject weave(SortedMap<String, byte[]> classes, ProjectInputs inputs) throws IOException {
        // The resources may be in the output folder, which has the woven libraries of an earlier build.
        List<Path> elements = new ArrayList<>();
        inputs.libraries().forEach(each -> elements.addAll(each.jars()));
        elements.add(inputs.resources());
        elements.addAll(inputs.classPath());
        try (ClassPath classPath = new ClassPath(elements)) {
            return new ProjectWeaver(classes, inputs, classPath).run(classPath);
        }
    }

    private WovenProject run(ClassPath classPath) throws IOException {
        addToReport(Configured.unmatchedEphemerals(index));
        survey();
        classes.keySet().stream().filter(filter::matches).map(classes::get).forEach(index.contextFields()::survey);
        classes.forEach((file, content) -> {
            if (filter.matches(file)) {
                weaveClass(file, content);
            }
        });
        ProjectLibraries libraries = new ProjectLibraries(classes, classPath, index, decisions);
        Map<String, byte[]> libraryClasses = libraries.weave(inputs.libraries());
        addToReport(libraries.problems);
        reportSettings();
        reportOtherFormats(classPath);
        RuntimePart needed = RuntimePart.neededBy(wovenClasses.values());
        ModuleDeclaration module = declareRuntime(needed);
        List<RuntimePart> available =
                Stream.of(RuntimePart.values()).filter(each -> each.isOn(index)).toList();
        String otherRuntime =
                !wovenClasses.isEmpty() && RuntimeFormat.differsOn(index) ? classPath.runtimeRelease() : null;
        return new WovenProject(
                rewritten,
                libraryClasses,
                wovenClasses.keySet(),
                needed,
                available,
                otherRuntime,
                module,
                report,
                failures);
    }

    /** Finds the classes that checkpointed objects contain. Excluded classes may still write their fields. */
    private void survey() throws IOException {
        Survey survey = weaver.survey(index);
        if (survey == null) {
            return;
        }
        boolean checkpointed = false;
        for (Map.Entry<String, byte[]> each : classes.entrySet()) {
            if (filter.matches(each.getKey())) {
                checkpointed |= survey.add(each.getValue());
            } else {
                survey.addExcluded(each.getValue());
            }
        }
        // The option "state" makes all main classes of the module saveable, for the durable classes of other modules.
        boolean isState = inputs.options().state() && inputs.main();
        if (isState) {
            classes.keySet().stream()
                    .filter(filter::matches)
                    .map(FileTrees::internalName)
                    .forEach(survey::addState);
        }
        if (checkpointed || isState) {
            for (Path each : inputs.otherModules()) {
                ClassPath.classFiles(each, (file, content) -> survey.addOfModule(content));
            }
            survey.finish();
        }
    }

    private void weaveClass(String file, byte[] content) {
        String name = FileTrees.internalName(file);
        if (!weaver.mayConcern(content, index::passesOnAnnotations) && weaver.letPass(name)) {
            return;
        }
        WeaveResult weaveResult;
        try {
            weaveResult = weaver.weave(content, index);
        } catch (RuntimeException failure) {
            weaver.letPass(name);
            failures.put(FileTrees.className(file), failure);
            return;
        }
        byte[] woven = weaveResult.classFile();
        if (woven != null) {
            if (inputs.options().coverage()) {
                woven = CoveredBodies.reveal(woven, ClassModelReader.whole(content));
            }
            rewritten.put(file, woven);
            wovenClasses.put(file, woven);
        } else if (weaveResult.alreadyWoven()) {
            wovenClasses.put(file, content);
        }
        report.add(weaveResult.report());
        matchedRules.addAll(weaveResult.report().rules());
    }

    /** Reports the problems of configuration, patterns, rules and other modules, grouped by file. */
    private void reportSettings() throws IOException {
        List<Problem> problems = new ArrayList<>(configuration.problems());
        problems.addAll(configuration.settings().unmatched(index));
        problems.addAll(rules.problems());
        if ((inputs.options().state() || !inputs.libraries().isEmpty())
                && !inputs.options().tracking()) {
            problems.add(Problem.at(
                    inputs.options().state() ? "state" : "libraries",
                    Problem.Severity.ERROR,
                    "needs tracking, which is switched off; remove one of the two settings"));
        }
        if (inputs.main()) {
            problems.addAll(filter.unmatched());
            if (!rules.hasErrors()) {
                problems.addAll(rules.unmatched(matchedRules));
            }
        }
        problems.addAll(OtherModules.unwoven(inputs.otherModules(), index));
        addToReport(problems);
    }

    /** Reports each jar or folder that another release has woven, if weaving has read one of its classes. */
    private void reportOtherFormats(ClassPath classPath) {
        Map<Path, Problem> problems = new TreeMap<>();
        index.otherFormats().forEach((name, format) -> {
            // The output folder may still have the woven libraries of an earlier build, which this build replaces.
            classPath
                    .elementWith(name + ".class")
                    .filter(each -> !classes.containsKey(name + ".class") && !each.equals(inputs.resources()))
                    .ifPresent(each -> problems.putIfAbsent(
                            each,
                            Problem.at(
                                    each.toString(),
                                    Problem.Severity.ERROR,
                                    "its class " + name.replace('/', '.') + " " + WeavingFormat.mismatch(format))));
        });
        addToReport(List.copyOf(problems.values()));
    }

    /**
     * Adds problems that have a place, such as {@code file:line}, instead of a class name. Each file gets one entry.
     */
    private void addToReport(List<Problem> problems) {
        Map<String, ClassReport> known =
                report.classes().stream().collect(Collectors.toMap(ClassReport::className, each -> each));
        problems.stream()
                .collect(Collectors.groupingBy(each -> each.className().replaceFirst(":\\d+$", "")))
                .forEach((place, found) -> {
                    ClassReport before = known.getOrDefault(place, new ClassReport(place, List.of(), List.of()));
                    report.add(before.withProblems(Stream.concat(before.problems().stream(), found.stream())
                            .toList()));
                });
    }

    /**
     * Makes a module require the runtime, unless the module is signed or records module hashes. This is needed because
     * the module's source may require only the annotations.
     */
    private @Nullable ModuleDeclaration declareRuntime(RuntimePart needed) throws IOException {
        byte[] classFile = classes.get(ModuleDeclaration.FILE);
        if (classFile == null || !RuntimePart.isAnyNeededBy(wovenClasses.values())) {
            return null;
        }
        ModuleDeclaration declared = ModuleDeclaration.of(classFile).orElse(null);
        if (declared == null || declared.isSealed() || declared.reads(declared.toRequire(needed)) || isSigned()) {
            return declared;
        }
        ModuleDeclaration changed = declared.requiring(declared.toRequire(needed));
        rewritten.put(ModuleDeclaration.FILE, changed.classFile());
        return changed;
    }

    private boolean isSigned() throws IOException {
        return FileTrees.list(inputs.resources().resolve("META-INF")).keySet().stream()
                .anyMatch(each -> each.endsWith(".SF"));
    }
}
