package dev.reknit.weaver.project;

import java.nio.file.Path;
import java.util.List;

/**
 * The settings that both build plugins have.
 *
 * @param includes patterns of the classes to weave; empty for all
 * @param excludes patterns of the classes to leave unchanged
 * @param rules rule files besides those in the project's folder and on the class path
 * @param tracking whether checkpointed state logs its changes
 * @param state whether all main classes are woven as state, for the durable objects of other modules
 * @param coverage whether coverage tools and debuggers see the method bodies that run in checkpointed calls
 */
public record WeaveOptions(
        List<String> includes,
        List<String> excludes,
        List<Path> rules,
        boolean tracking,
        boolean failOnError,
        boolean failOnWarning,
        boolean state,
        boolean coverage) {

    /** Creates the settings of a build that does not measure coverage. */
    public WeaveOptions(
            List<String> includes,
            List<String> excludes,
            List<Path> rules,
            boolean tracking,
            boolean failOnError,
            boolean failOnWarning,
            boolean state) {
        this(includes, excludes, rules, tracking, failOnError, failOnWarning, state, false);
    }

    /** Creates the settings of a module that is not woven as state. */
    public WeaveOptions(
            List<String> includes,
            List<String> excludes,
            List<Path> rules,
            boolean tracking,
            boolean failOnError,
            boolean failOnWarning) {
        this(includes, excludes, rules, tracking, failOnError, failOnWarning, false);
    }
}
