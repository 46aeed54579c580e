package dev.reknit.runtime;

/**
 * Policy state that is exposed through JMX. It implements an MXBean interface itself. The registered bean refers to it
 * weakly, so its class can be unloaded.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Managed {
    /** Returns the type in the object name: {@code CircuitBreaker} of {@code dev.reknit:type=CircuitBreaker}. */
    String beanType();

    /** Returns the public MXBean interface that this object implements. */
    Class<?> beanInterface();
}
