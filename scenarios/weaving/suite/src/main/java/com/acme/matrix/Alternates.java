package com.acme.matrix;

import dev.reknit.Redundant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code @Redundant(alternates)} on each kind of method. */
public final class Alternates {
    private Alternates() {}

    /** Has the policy on the methods that the test calls. */
    public static class OnMethod implements Cell {
        @Redundant(alternates = "other")
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Redundant(alternates = "otherLater")
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }

        private String other(Callable<String> body) {
            return "other";
        }

        private CompletionStage<String> otherLater(Callable<CompletionStage<String>> body) {
            return CompletableFuture.completedFuture("other");
        }
    }

    /** Has the policy on private methods, which the public ones call. */
    public static final class Hidden implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return hidden(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return hiddenLater(body);
        }

        @Redundant(alternates = "other")
        private String hidden(Callable<String> body) throws Exception {
            return body.call();
        }

        @Redundant(alternates = "otherLater")
        private CompletionStage<String> hiddenLater(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }

        private String other(Callable<String> body) {
            return "other";
        }

        private CompletionStage<String> otherLater(Callable<CompletionStage<String>> body) {
            return CompletableFuture.completedFuture("other");
        }
    }

    /** Has the policy on static methods, which the instance methods call. */
    public static final class Shared implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return shared(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return sharedLater(body);
        }

        @Redundant(alternates = "other")
        static String shared(Callable<String> body) throws Exception {
            return body.call();
        }

        @Redundant(alternates = "otherLater")
        static CompletionStage<String> sharedLater(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }

        private static String other(Callable<String> body) {
            return "other";
        }

        private static CompletionStage<String> otherLater(Callable<CompletionStage<String>> body) {
            return CompletableFuture.completedFuture("other");
        }
    }

    /** Has the policy on generic methods. */
    public static final class Generic implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return any(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return anyLater(body);
        }

        @Redundant(alternates = "other")
        public <T> T any(Callable<T> body) throws Exception {
            return body.call();
        }

        @SuppressWarnings("unchecked") // only called with strings
        private <T> T other(Callable<T> body) {
            return (T) "other";
        }

        @Redundant(alternates = "otherLater")
        public <T> CompletionStage<T> anyLater(Callable<CompletionStage<T>> body) throws Exception {
            return body.call();
        }

        private <T> CompletionStage<T> otherLater(Callable<CompletionStage<T>> body) throws Exception {
            return CompletableFuture.completedFuture(other(() -> null));
        }
    }

    /** Has the policy both on an overriding method and on the superclass method that it calls. */
    public static final class Twice extends OnMethod {
        @Redundant(alternates = "other")
        @Override
        public String call(Callable<String> body) throws Exception {
            return super.call(body);
        }

        @Redundant(alternates = "otherLater")
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return super.later(body);
        }

        private String other(Callable<String> body) {
            return "other";
        }

        private CompletionStage<String> otherLater(Callable<CompletionStage<String>> body) {
            return CompletableFuture.completedFuture("other");
        }
    }

    /** Declares the policy on abstract methods. */
    public abstract static class Bodiless implements Cell {
        @Redundant(alternates = "other")
        @Override
        public abstract String call(Callable<String> body) throws Exception;

        @Redundant(alternates = "otherLater")
        @Override
        public abstract CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception;
    }

    /** Inherits the policy from abstract methods of its superclass. */
    public static final class OfBodiless extends Bodiless {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }

        private String other(Callable<String> body) {
            return "other";
        }

        private CompletionStage<String> otherLater(Callable<CompletionStage<String>> body) {
            return CompletableFuture.completedFuture("other");
        }
    }

    /** Declares the policy on interface methods. */
    public interface Contract {
        @Redundant(alternates = "other")
        String call(Callable<String> body) throws Exception;

        @Redundant(alternates = "otherLater")
        CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception;
    }

    /** Inherits the policy from interface methods. */
    public static final class OfContract implements Contract, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }

        private String other(Callable<String> body) {
            return "other";
        }

        private CompletionStage<String> otherLater(Callable<CompletionStage<String>> body) {
            return CompletableFuture.completedFuture("other");
        }
    }

    /** Declares the policy on the methods of a generic interface. */
    public interface GenericContract<P, L> {
        @Redundant(alternates = "other")
        String call(P body) throws Exception;

        @Redundant(alternates = "otherLater")
        CompletionStage<String> later(L body) throws Exception;
    }

    /** Inherits the policy from the methods of a generic interface, which it implements through bridge methods. */
    public static final class OfGenericContract
            implements GenericContract<Callable<String>, Callable<CompletionStage<String>>>, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }

        private String other(Callable<String> body) {
            return "other";
        }

        private CompletionStage<String> otherLater(Callable<CompletionStage<String>> body) {
            return CompletableFuture.completedFuture("other");
        }
    }
}
