package com.acme.matrix;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** Classes that get their policies from custom annotations. */
public final class ByOwnAnnotation {
    private ByOwnAnnotation() {}

    /** Has the custom annotation on its methods. */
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

    /** Has the custom annotation on the class. */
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

    /** Has a custom annotation on its methods that gets the policies from another custom annotation. */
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

    /** Inherits the custom annotation from its superclass. */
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
