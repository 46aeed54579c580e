package dev.reknit.runtime.scenario;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** A woven class with blocking and asynchronous methods, whose bodies run a script. */
public interface Guarded {
    @Nullable
    Object call(Script script) throws Throwable;

    /** Like {@link #call}, but the woven code consults no policy on the success path. */
    @Nullable
    Object begun(Script script) throws Throwable;

    CompletionStage<@Nullable Object> stage(Script script) throws Throwable;

    Future<@Nullable Object> future(Script script) throws Throwable;
}
