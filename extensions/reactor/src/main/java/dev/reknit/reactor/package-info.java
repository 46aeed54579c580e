/**
 * Guards the work of Reactor's publishers. Start reading at {@link dev.reknit.reactor.ReactorResults}.
 */
@NullMarked
package dev.reknit.reactor;

import org.jspecify.annotations.NullMarked;
