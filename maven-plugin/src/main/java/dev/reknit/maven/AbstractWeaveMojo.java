package dev.reknit.maven;

import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimePart;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.report.WeaveReport;
import dev.reknit.weaver.track.TrackingDecisions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.artifact.DependencyResolutionRequiredException;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.plugin.descriptor.PluginDescriptor;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.project.MavenProject;
import org.codehaus.plexus.util.xml.Xpp3Dom;
import org.jspecify.annotations.Nullable;

/**
 * What both weaving goals do: gather what Maven knows, have the directory gone through, say what was
 * found, and write it if nothing speaks against it.
 */
abstract class AbstractWeaveMojo extends AbstractMojo {
    /** The project whose classes are woven. */
    @Parameter(defaultValue = "${project}", readonly = true, required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private MavenProject project;

    @Parameter(defaultValue = "${plugin}", readonly = true, required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private PluginDescriptor plugin;

    /**
     * The classes that are woven, by name: {@code com.acme.*} for a package and all below it, {@code com.acme.Foo}
     * for a class and those nested in it. Slashes instead of dots are understood. Default: all classes.
     */
    @Parameter
    private List<String> includes = List.of();

    /** The classes that are not woven, written like {@code includes}; they win over {@code includes}. */
    @Parameter
    private List<String> excludes = List.of();

    /**
     * Whether an error in an annotation fails the build; then no class is woven. If false, errors are logged as
     * warnings, the members that have one stay as they are, and the rest is woven.
     */
    @Parameter(property = "reknit.failOnError", defaultValue = "true")
    private boolean failOnError;

    /**
     * Files of rules: policies for methods that are selected by pointcuts, see {@code docs/rules.md}. They come before
     * {@code reknit.rules} in the project's folder and those on the class path, which need not be listed.
     */
    @Parameter(property = "reknit.rules")
    private List<File> rules = List.of();

    /** Whether a warning about an annotation fails the build; then no class is woven. */
    @Parameter(property = "reknit.failOnWarning", defaultValue = "false")
    private boolean failOnWarning;

    /**
     * Whether checkpointed classes, and those that their objects are made of, log what a checkpointed call changes. If
     * false, the state is copied for each call.
     */
    @Parameter(property = "reknit.tracking", defaultValue = "true")
    private boolean tracking;

    /** Leaves all classes as they are. Classes that were woven by an earlier build stay woven. */
    @Parameter(property = "reknit.skip", defaultValue = "false")
    private boolean skip;

    /**
     * Where the weave report is written, as text and as JSON, and where the plugin keeps what it must know to
     * leave unchanged classes alone. Give each execution of one goal its own.
     */
    @Parameter(property = "reknit.reportDirectory", defaultValue = "${project.build.directory}/reknit")
    @SuppressWarnings("NullAway.Init") // set by Maven
    private File reportDirectory;

    /** The compiler plugin's: if false, only sources that changed are compiled. */
    @Parameter(defaultValue = "${maven.compiler.useIncrementalCompilation}", readonly = true)
    private @Nullable String incrementalCompilation;

    /** The name of the goal's files in the report directory. */
    abstract String fileName();

    abstract File classesDirectory();

    /** Whether rules are expected to select something: those of a project are for what it delivers. */
    abstract boolean isForMainClasses();

    /** Where woven classes go; null for in place. */
    abstract @Nullable File outputDirectory();

    /** What the classes see: directories and jars. */
    abstract List<String> classPath(MavenProject project) throws DependencyResolutionRequiredException;

    @Override
    public final void execute() throws MojoExecutionException, MojoFailureException {
        if (skip) {
            getLog().info("Reknit: skipped");
            return;
        }
        PathParameters parameters = new PathParameters(project.getBasedir());
        Path from = parameters.path("classesDirectory", classesDirectory());
        if (!Files.isDirectory(from)) {
            getLog().debug("Reknit: " + from + " does not exist, nothing to weave");
        } else {
            File output = outputDirectory();
            Path to = output == null ? from : parameters.path("outputDirectory", output);
            reportDirectory =
                    parameters.path("reportDirectory", reportDirectory).toFile();
            try {
                weave(new Directories(from, to), parameters.paths("rules", rules));
            } catch (IOException | DependencyResolutionRequiredException failure) {
                throw new MojoExecutionException("Reknit could not weave " + from + ": " + failure, failure);
            }
        }
    }

    private void weave(Directories directories, List<Path> ruleFiles)
            throws IOException, DependencyResolutionRequiredException, MojoFailureException {
        long start = System.nanoTime();
        Path stateFile = reportFile(".state");
        WeaveState before = StateFile.read(stateFile);
        ConfigurationFile configured = ConfigurationFile.read(directories.from());
        Verdict verdict = new Verdict(getLog(), failOnError, failOnWarning);
        Findings findings;
        WeaveState now;
        try (ClassPath classPath = new ClassPath(classPath(directories))) {
            ClassIndex index = classPath.index();
            ClassFilter filter = new ClassFilter(includes, excludes);
            RuleSources ruled = RuleSources.read(ruleFiles, project.getBasedir().toPath(), classPath);
            now = new WeaveState(
                    plugin.getVersion(), configuration(directories, configured), ruled.fingerprint(), "", Map.of());
            Weaver plain = Weaver.standard()
                    .with(configured.settings())
                    .with(ruled.book().in(index));
            Weaver weaver = tracking
                    ? plain.with(new TrackingDecisions(index, new ProjectClasses(directories.from(), filter)))
                    : plain;
            DirectoryPass pass = new DirectoryPass(weaver, index, directories, filter, before, now);
            findings = pass.run();
            List<Problem> beside = new ArrayList<>(configured.problems());
            beside.addAll(configured.settings().unmatched(index));
            if (isForMainClasses()) {
                beside.addAll(filter.unmatched());
            }
            beside.addAll(ruled.problems());
            if (isForMainClasses() && !ruled.hasErrors() && findings.stale().isEmpty()) {
                beside.addAll(ruled.unmatched(findings.rules()));
            }
            beside.addAll(OtherModules.unwoven(otherModules(directories), index));
            findings.beside(beside);
            if (findings.differFrom(before) || !Files.exists(reportFile(".json"))) {
                write(pass.report());
            }
            if (isEachSourceCompiledAlone()) {
                findings.compileModuleAgain();
            }
            verdict.onRuntime(findings, index, plugin.getVersion());
        }
        verdict.on(findings);
        boolean sameConfiguration = before.configuration().equals(now.configuration());
        now = now.with(findings.owned(), findings.apply(sameConfiguration ? before : WeaveState.NONE));
        if (!now.equals(before)) {
            StateFile.write(now, stateFile);
        }
        if (!isForMainClasses() && findings.classesGuarded() > 0) {
            startTestsWithRuntime(findings);
        }
        getLog().info(Summary.line(findings, System.nanoTime() - start));
    }

    private void startTestsWithRuntime(Findings tests) throws IOException {
        Path declaration = Path.of(project.getBuild().getOutputDirectory()).resolve(ModuleDeclaration.FILE);
        if (Files.exists(declaration)) {
            RuntimePart needed = tests.neededByAll();
            ModuleDeclaration.of(Files.readAllBytes(declaration))
                    .map(module -> TestModule.options(module, needed, tests.packages()))
                    .filter(options -> !options.isEmpty())
                    .ifPresent(options -> {
                        TestModule.add(options, project.getProperties());
                        TestModule.unheeded(surefireOptions(), options).ifPresent(getLog()::warn);
                    });
        }
    }

    private @Nullable String surefireOptions() {
        Xpp3Dom surefire =
                project.getGoalConfiguration("org.apache.maven.plugins", "maven-surefire-plugin", null, null);
        Xpp3Dom own = surefire == null ? null : surefire.getChild(TestModule.OPTIONS);
        return own == null ? null : own.getValue();
    }

    private boolean isEachSourceCompiledAlone() {
        Xpp3Dom compiler =
                project.getGoalConfiguration("org.apache.maven.plugins", "maven-compiler-plugin", null, null);
        Xpp3Dom own = compiler == null ? null : compiler.getChild("useIncrementalCompilation");
        return "false".equals(own == null ? incrementalCompilation : own.getValue());
    }

    /** The directory itself comes first: it need not be the one that Maven knows. */
    private List<Path> classPath(Directories directories) throws DependencyResolutionRequiredException {
        List<Path> elements = new ArrayList<>();
        elements.add(directories.from());
        classPath(project).forEach(each -> elements.add(Path.of(each)));
        return elements;
    }

    /** Those of the same build, and jars of the same group: nobody else's would be woven by this plugin. */
    private Set<Path> otherModules(Directories directories) throws DependencyResolutionRequiredException {
        Set<Path> modules = new TreeSet<>();
        for (Path each : classPath(directories)) {
            if (Files.isDirectory(each)) {
                modules.add(each.toAbsolutePath().normalize());
            }
        }
        for (Artifact each : project.getArtifacts()) {
            if (each.getFile() != null && each.getGroupId().equals(project.getGroupId())) {
                modules.add(each.getFile().toPath().toAbsolutePath().normalize());
            }
        }
        modules.remove(directories.from());
        modules.remove(directories.to());
        modules.remove(Path.of(project.getBuild().getOutputDirectory())
                .toAbsolutePath()
                .normalize());
        modules.remove(Path.of(project.getBuild().getTestOutputDirectory())
                .toAbsolutePath()
                .normalize());
        return modules;
    }

    private String configuration(Directories directories, ConfigurationFile configured) {
        return directories + ", includes " + includes + ", excludes " + excludes + ", tracking " + tracking
                + configured.fingerprint();
    }

    private void write(WeaveReport report) throws IOException {
        AtomicFile.writeIfDifferent(reportFile(".txt"), report.text());
        AtomicFile.writeIfDifferent(reportFile(".json"), report.json());
    }

    private Path reportFile(String suffix) {
        return reportDirectory.toPath().resolve(fileName() + suffix);
    }
}
