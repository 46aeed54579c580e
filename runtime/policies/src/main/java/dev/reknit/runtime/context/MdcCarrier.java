package dev.reknit.runtime.context;

/**
 * Propagates SLF4J's mapped diagnostic context.
 *
 * @deprecated Reknit propagates that context by itself. To propagate it by hand, use {@link Contexts#capture()}.
 * @hidden Internal; not part of the API.
 */
@Deprecated
public final class MdcCarrier implements ContextCarrier {
    private final ContextCarrier carrier =
            ReflectiveMdcCarrier.of(MdcCarrier.class.getClassLoader()).orElse(() -> Captured.NOTHING);

    /** Creates a carrier, which does nothing if SLF4J is absent. */
    public MdcCarrier() {}

    @Override
    public Captured capture() {
        return carrier.capture();
    }
}
