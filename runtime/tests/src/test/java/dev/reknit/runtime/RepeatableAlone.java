package dev.reknit.runtime;

import dev.reknit.Classifier;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets the calls within a call decide whether it is repeated, which a declaration would not. */
public final class RepeatableAlone implements Classifier {
    @Override
    public boolean isIdempotent(Method method, List<@Nullable Object> arguments) {
        return true;
    }
}
