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
 */
public record WeaveOptions(
        List<String> includes,
        List<String> excludes,
        List<Path> rules,
        boolean tracking,
        boolean failOnError,
        boolean failOnWarning) {}
