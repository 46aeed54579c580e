package dev.reknit.runtime.search;

import java.lang.reflect.Method;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks up the {@code @Idempotent} value of a method; null if it has none. */
public interface Declarations extends Function<Method, @Nullable Boolean> {}
