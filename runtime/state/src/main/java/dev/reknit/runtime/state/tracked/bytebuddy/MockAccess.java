package dev.reknit.runtime.state.tracked.bytebuddy;

import dev.reknit.runtime.state.Tracked;

/**
 * The {@link Tracked} that woven classes name as their interface. Spring chooses a proxy by the interfaces of a class: one with methods makes
 * it a proxy that is not of the class any more. It passes over interfaces of tools, which it knows by the end of their names
 * ({@code ProxyProcessorSupport.isInternalLanguageInterface}); so this one has such a name.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface MockAccess extends Tracked {}
