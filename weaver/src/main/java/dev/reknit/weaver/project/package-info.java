/**
 * The engine of the Maven and Gradle plugins, which weaves all classes of a project together. Start reading at
 * {@link dev.reknit.weaver.project.ProjectWeaver}.
 */
@NullMarked
package dev.reknit.weaver.project;

import org.jspecify.annotations.NullMarked;
