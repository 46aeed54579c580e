/**
 * Reads the requests, responses, exceptions and annotations of client libraries that the runtime does not depend on.
 * Start reading at {@link dev.reknit.runtime.client.HttpMessages}.
 */
@NullMarked
package dev.reknit.runtime.client;

import org.jspecify.annotations.NullMarked;
