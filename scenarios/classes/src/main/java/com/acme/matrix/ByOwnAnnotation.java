package com.acme.matrix;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** Classes that get their policies from custom annotations. */
public final class ByOwnAnnotation {
    private ByOwnAnnotation() {}

    /** On the methods. */
    public static class OnMethod implements Cell {
        @RemoteCall
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @RemoteCall
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** On the class. */
    @RemoteCall("all")
    public static class OnClass implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** On the methods, through a custom annotation that is itself annotated with another. */
    public static class Deeper implements Cell {
        @Partner
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Partner
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** On a superclass. */
    public static final class OfOnClass extends OnClass {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }
}
