package dev.reknit.weaver;

import dev.reknit.weaver.report.ClassReport;
import org.jspecify.annotations.Nullable;

/**
 * The result of weaving one class.
 *
 * @param classFile the woven class; null if the class is unchanged
 * @param alreadyWoven whether the class is unchanged because it was woven before
 * @param report the guarded members of the class, and the problems with its annotations
 */
@SuppressWarnings("ArrayRecordComponent") // the array is only passed on, never compared
public record WeaveResult(byte @Nullable [] classFile, boolean alreadyWoven, ClassReport report) {}
