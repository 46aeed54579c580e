/**
 * Guards the asynchronous results of Mutiny, RxJava, Vert.x, Lettuce and Kotlin, and the JDK's publishers. Start
 * reading at {@link dev.reknit.async.internal.AsyncResults}.
 */
@NullMarked
package dev.reknit.async.internal;

import org.jspecify.annotations.NullMarked;
