/**
 * Guards the requests of HTTP clients. Start reading at
 * {@link dev.reknit.spring.internal.http.HttpServers}.
 */
@NullMarked
package dev.reknit.spring.internal.http;

import org.jspecify.annotations.NullMarked;
