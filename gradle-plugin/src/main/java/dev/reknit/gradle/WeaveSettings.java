package dev.reknit.gradle;

import org.gradle.api.file.ConfigurableFileCollection;
import org.gradle.api.provider.ListProperty;
import org.gradle.api.provider.Property;
import org.gradle.api.tasks.Input;
import org.gradle.api.tasks.InputFiles;
import org.gradle.api.tasks.PathSensitive;
import org.gradle.api.tasks.PathSensitivity;

/** The {@code reknit} block of a build script. It applies to all source sets. */
public interface WeaveSettings {
    /** The classes to weave: {@code com.acme.*} for a package and all below it, or a class name. Default: all. */
    @Input
    ListProperty<String> getIncludes();

    /** The classes to leave unchanged. They take precedence over the includes. */
    @Input
    ListProperty<String> getExcludes();

    /** Rule files, besides {@code reknit.rules} in the project's folder and on the class path. */
    @InputFiles
    @PathSensitive(PathSensitivity.RELATIVE)
    ConfigurableFileCollection getRules();

    /**
     * Whether checkpointed state records its changes in an undo log. If false, each call copies the state. Default:
     * true.
     */
    @Input
    Property<Boolean> getTracking();

    /**
     * Whether all main classes are woven as state, so that durable objects of other projects track their changes.
     * Default: false.
     */
    @Input
    Property<Boolean> getState();

    /**
     * The dependencies to weave, each as {@code group:name}, so that a checkpointed call logs the changes of their
     * objects instead of copying them. Their classes become part of the main classes. Default: none.
     */
    @Input
    ListProperty<String> getLibraries();

    /**
     * Whether coverage tools and debuggers see the method bodies that run in checkpointed calls. Line coverage is then
     * complete, but the branches and instructions of these methods count twice. Default: false.
     */
    @Input
    Property<Boolean> getCoverage();

    /** Whether errors fail the build. If false, the methods concerned throw. Default: true. */
    @Input
    Property<Boolean> getFailOnError();

    /** Whether warnings fail the build. Default: false. */
    @Input
    Property<Boolean> getFailOnWarning();

    /** Whether classes are copied without weaving. Default: false. */
    @Input
    Property<Boolean> getSkip();

    /** Whether the metadata for a GraalVM native image is written beside the classes. Experimental. Default: false. */
    @Input
    Property<Boolean> getNativeImage();
}
