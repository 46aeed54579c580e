package dev.reknit.runtime;

import dev.reknit.BreakerScope;
import dev.reknit.runtime.metrics.MeterSet;
import java.util.function.Supplier;

/**
 * The context of a policy: a method, a receiver class and an environment. Policies are recreated when the configuration
 * changes, so keep lasting {@linkplain #state state here}.
 *
 * @param method the guarded method or lambda
 * @param bean the receiver's class, ignoring generated subclasses; the declaring class of a static method
 * @apiNote SPI, for authors of extensions.
 */
public record PlanContext(Guarded method, Class<?> bean, Environment environment) {
    /**
     * Returns the state of this method and class, creating it on first use.
     *
     * @param type identifies the state among others of the method
     */
    public <S> S state(Class<S> type, Supplier<S> make) {
        return environment.states().of(bean, method.site().member(), type, make);
    }

    /** Returns state shared by all methods of the class; see {@link #state}. */
    public <S> S ofClass(Class<S> type, Supplier<S> make) {
        return environment.states().of(bean, "*", type, make);
    }

    /**
     * Returns the named state, the state of the class or the state of the method, and stores the given initial state if
     * there is none. For state that is cheap to create, this avoids linking a lambda during the first call.
     *
     * @param name empty for none
     * @hidden Internal; not part of the API.
     */
    public <S> S stateOrElse(BreakerScope scope, String name, Class<S> type, S initial) {
        String member = scope == BreakerScope.CLASS ? "*" : method.site().member();
        return name.isEmpty()
                ? environment.states().getOrPut(bean, member, type, initial)
                : environment.states().getOrPut(null, name, type, initial);
    }

    /**
     * Returns the meters of this method and class, which outlive its plans.
     *
     * @hidden Internal; not part of the API.
     */
    public MeterSet meters() {
        return status().meters();
    }

    /** Returns the status of this method and class that monitors read. */
    MethodStatus status() {
        return environment.states().method(bean, method, environment);
    }

    /** Returns state shared by all methods that use the name; see {@link #state}. */
    public <S> S named(String name, Class<S> type, Supplier<S> make) {
        return environment.states().named(name, type, make);
    }
}
