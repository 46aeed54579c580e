package dev.reknit.maven;

import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimePart;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.WeaveFailedException;
import dev.reknit.weaver.project.WeaveOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.artifact.DependencyResolutionRequiredException;
import org.apache.maven.model.Plugin;
import org.apache.maven.model.PluginExecution;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecution;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.plugin.descriptor.PluginDescriptor;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.project.MavenProject;
import org.codehaus.plexus.util.xml.Xpp3Dom;
import org.jspecify.annotations.Nullable;

/** Holds the parameters of both weaving goals, and sets up a {@link DirectoryPass} from them. */
abstract class AbstractWeaveMojo extends AbstractMojo {
    /** The project whose classes are woven. */
    @Parameter(defaultValue = "${project}", readonly = true, required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private MavenProject project;

    @Parameter(defaultValue = "${plugin}", readonly = true, required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private PluginDescriptor plugin;

    /**
     * The classes to weave: {@code com.acme.*} for a package and its subpackages, {@code com.acme.Foo} for a class and
     * its nested classes. Slashes may be used instead of dots. Default: all classes.
     */
    @Parameter
    private List<String> includes = List.of();

    /** The classes to leave unwoven, in the syntax of {@code includes}. They take precedence over {@code includes}. */
    @Parameter
    private List<String> excludes = List.of();

    /**
     * Whether an error in an annotation fails the build; then no class is woven. If false, errors are logged as
     * warnings, the affected methods throw when they are called, and everything else is woven.
     */
    @Parameter(property = "reknit.failOnError", defaultValue = "true")
    private boolean failOnError;

    /**
     * Rule files, which apply policies to methods selected by pointcuts; see {@code docs/calls/rules.md}. They are read
     * before {@code reknit.rules} in the project's folder and on the class path, which are found automatically.
     */
    @Parameter(property = "reknit.rules")
    private List<File> rules = List.of();

    /** Whether a warning about an annotation fails the build; then no class is woven. */
    @Parameter(property = "reknit.failOnWarning", defaultValue = "false")
    private boolean failOnWarning;

    /**
     * Whether checkpointed classes, and the classes of the objects that they refer to, record the changes of a
     * checkpointed call in an undo log. If false, each call copies the state.
     */
    @Parameter(property = "reknit.tracking", defaultValue = "true")
    private boolean tracking;

    /**
     * Whether all main classes are woven as state, so that durable objects of other modules track their changes. Set it
     * in a module of domain classes.
     */
    @Parameter(property = "reknit.state", defaultValue = "false")
    private boolean state;

    /**
     * Whether coverage tools and debuggers see the method bodies that run in checkpointed calls. Line coverage is then
     * complete, but the branches and instructions of these methods count twice.
     */
    @Parameter(property = "reknit.coverage", defaultValue = "false")
    private boolean coverage;

    @Parameter(defaultValue = "${mojoExecution}", readonly = true)
    private @Nullable MojoExecution execution;

    /** Skips weaving. Classes that were woven by an earlier build stay woven. */
    @Parameter(property = "reknit.skip", defaultValue = "false")
    private boolean skip;

    /**
     * Where the weave report is written, as text and as JSON, and where the plugin keeps the unwoven classes for later
     * builds. If executions of a goal select different classes, give each its own directory.
     */
    @Parameter(property = "reknit.reportDirectory", defaultValue = "${project.build.directory}/reknit")
    @SuppressWarnings("NullAway.Init") // set by Maven
    private File reportDirectory;

    /** Whether the metadata for a GraalVM native image is written beside the woven classes. Experimental. */
    @Parameter(property = "reknit.nativeImage", defaultValue = "false")
    private boolean nativeImage;

    /** The compiler plugin's {@code useIncrementalCompilation} setting. If false, only changed sources are compiled. */
    @Parameter(defaultValue = "${maven.compiler.useIncrementalCompilation}", readonly = true)
    private @Nullable String incrementalCompilation;

    /** The name of the goal's files in the report directory. */
    abstract String fileName();

    abstract File classesDirectory();

    /** Returns the names of the dependencies to weave. */
    List<String> libraries() {
        return List.of();
    }

    /** Returns whether the goal weaves main classes. Each rule is expected to match something only in main classes. */
    abstract boolean isForMainClasses();

    /** Where woven classes go; null for in place. */
    abstract @Nullable File outputDirectory();

    /** Returns the class path of the classes to weave: directories and jars. */
    abstract List<String> classPath(MavenProject project) throws DependencyResolutionRequiredException;

    @Override
    public final void execute() throws MojoExecutionException, MojoFailureException {
        if (!isForMainClasses() && execution != null && "compile".equals(execution.getLifecyclePhase())) {
            getLog().warn("Reknit: weave-tests runs in the phase compile, before Maven compiles the tests; move this"
                    + " goal to an execution of its own, without a phase");
        }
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
        String id = execution == null ? "default" : execution.getExecutionId();
        Path report = reportDirectory.toPath().resolve(fileName());
        Executions executions = Executions.of(project, directories, report);
        WeaveOptions options = executions.optionsOf(
                new WeaveOptions(includes, excludes, ruleFiles, tracking, failOnError, failOnWarning, state, coverage),
                hasOwnConfiguration(id));
        ProjectInputs inputs = new ProjectInputs(
                project.getBasedir().toPath(),
                directories.from(),
                classPath(directories),
                List.copyOf(otherModules(directories)),
                isForMainClasses(),
                options,
                LibraryCopies.resolve(executions.librariesOf(libraries()), project));
        Plugin declared = project.getPlugin(plugin.getPluginLookupKey());
        if (!libraries().isEmpty()
                && directories.inPlace()
                && declared != null
                && !DefaultExecutions.binds(declared, PrepareMojo.GOAL)) {
            getLog().warn("Reknit: after an upgrade of a woven library, the compiler would see its former classes; add"
                    + " the goal prepare before weave");
        }
        DirectoryPass pass =
                new DirectoryPass(directories, inputs, report, weaverVersion(), isEachSourceCompiledAlone());
        DirectoryPass.Result result;
        try {
            result = pass.run(new MavenTool(getLog(), plugin.getVersion(), line -> executions.shouldLog(id, line)));
            pass.updateImageMetadata(executions.wantsImageMetadata(nativeImage));
        } catch (WeaveFailedException failure) {
            throw new MojoFailureException(failure.getMessage(), failure);
        }
        if (!isForMainClasses()) {
            startTestsWithRuntime(result.outcome());
        }
        getLog().info(String.format(Locale.ROOT, "%s, %.1f s", result.summary(), (System.nanoTime() - start) / 1e9));
    }

    /** Returns whether the POM configures this execution differently from the plugin. */
    private boolean hasOwnConfiguration(String id) {
        Plugin declared = project.getPlugin(plugin.getPluginLookupKey());
        return declared != null
                && declared.getExecutions().stream()
                        .filter(each -> id.equals(each.getId()))
                        .map(PluginExecution::getConfiguration)
                        .anyMatch(own -> own != null && !own.equals(declared.getConfiguration()));
    }

    /** Returns a version string for the weaver that also distinguishes builds of the same snapshot version. */
    private String weaverVersion() throws IOException {
        StringBuilder version = new StringBuilder(plugin.getVersion());
        for (Artifact each : plugin.getArtifacts()) {
            if (each.getFile() != null) {
                version.append(Fingerprint.stamp(each.getFile().toPath()));
            }
        }
        return version.toString();
    }

    private void startTestsWithRuntime(WeaveState.Outcome tests) throws IOException {
        Path declaration = Path.of(project.getBuild().getOutputDirectory()).resolve(ModuleDeclaration.FILE);
        if (Files.exists(declaration)) {
            RuntimePart needed = tests.needed();
            ModuleDeclaration.of(Files.readAllBytes(declaration))
                    .map(module -> TestModule.options(module, needed, new TreeSet<>(tests.packages())))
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

    /** Returns the class path without the goal's own directories. */
    private List<Path> classPath(Directories directories) throws DependencyResolutionRequiredException {
        return classPath(project).stream()
                .map(each -> Path.of(each).toAbsolutePath().normalize())
                .filter(each -> !each.equals(directories.from()) && !each.equals(directories.to()))
                .distinct()
                .toList();
    }

    /**
     * Returns the dependencies that this plugin is expected to have woven: modules of the same build, and jars with the
     * project's group ID.
     */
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
        modules.remove(Path.of(project.getBuild().getOutputDirectory())
                .toAbsolutePath()
                .normalize());
        modules.remove(Path.of(project.getBuild().getTestOutputDirectory())
                .toAbsolutePath()
                .normalize());
        return modules;
    }
}
