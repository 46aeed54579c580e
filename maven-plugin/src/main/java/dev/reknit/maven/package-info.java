/**
 * The Maven plugin. Start reading at {@link dev.reknit.maven.AbstractWeaveMojo}, which collects the settings;
 * {@link dev.reknit.maven.DirectoryPass} applies the shared engine to a directory of class files.
 */
@NullMarked
package dev.reknit.maven;

import org.jspecify.annotations.NullMarked;
