package dev.reknit.weaver.project;

import java.nio.file.Path;
import java.util.List;

/**
 * A dependency that the user has asked to weave.
 *
 * @param name {@code groupId:artifactId}, as the user has written it
 * @param jars its files on the class path at run time; empty if the module has no such dependency
 */
public record NamedLibrary(String name, List<Path> jars) {}
