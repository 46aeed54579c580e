package com.acme.matrix;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/**
 * A guarded call that runs the body given by a test. The implementations differ in where their policies are declared.
 */
public interface Cell {
    /** Runs the body in a blocking method. */
    String call(Callable<String> body) throws Exception;

    /** Runs the body in a method that returns a stage. */
    CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception;
}
