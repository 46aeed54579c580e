/**
 * The deprecated fallback for calls whose idempotency or client is not declared: searches class files for requests, and
 * objects for clients. It exists for applications that were written against earlier releases, and gets no further
 * rules. Start reading at {@code CodeSearch}, the only entry point.
 */
@NullMarked
package dev.reknit.runtime.search;

import org.jspecify.annotations.NullMarked;
