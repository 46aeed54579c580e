/**
 * Reads the responses and exceptions of client libraries that the runtime does not depend on, and finds the requests
 * that an application's code sends through them. Start reading at {@link dev.reknit.runtime.client.HttpMessages}.
 */
@NullMarked
package dev.reknit.runtime.client;

import org.jspecify.annotations.NullMarked;
