/**
 * Classifiers for HTTP, gRPC and JDBC clients, for use with {@link dev.reknit.Classify}. Start reading at {@link
 * dev.reknit.runtime.classify.HttpFailures}.
 */
@NullMarked
package dev.reknit.runtime.classify;

import org.jspecify.annotations.NullMarked;
